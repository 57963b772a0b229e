/** What a statement of a policy says, in words. It describes; whether a request is allowed only the server judges. */
export interface Sentence {
  isAllowed: boolean;
  /** The words for the actions, such as "read and write". Each item gets a sentence of its own. */
  verbs: string[];
  /** What they may be done to. */
  what: string;
  /** Under which conditions; empty: always. */
  only: string;
  /** First and last line of the statement, from 1. */
  lines: [number, number];
}

const Verbs: Record<string, string> = {
  's3:*': 'perform any action on',
  '*': 'perform any action on',
  'admin:*': 'administer',
  'kms:*': 'use all master keys of',
  's3:GetObject': 'read',
  's3:GetObjectVersion': 'read old versions of',
  's3:PutObject': 'write',
  's3:DeleteObject': 'delete',
  's3:DeleteObjectVersion': 'delete versions of',
  's3:ListBucket': 'list',
  's3:ListBucketVersions': 'list versions of',
  's3:ListAllMyBuckets': 'list the names of',
  's3:GetBucketLocation': 'get the location of',
  's3:CreateBucket': 'create',
  's3:DeleteBucket': 'delete',
  's3:PutObjectTagging': 'tag',
  's3:GetObjectTagging': 'read tags of',
  's3:DeleteObjectTagging': 'untag',
  's3:AbortMultipartUpload': 'abort multipart uploads to',
  's3:ListMultipartUploadParts': 'list parts of multipart uploads to',
  's3:ListBucketMultipartUploads': 'list multipart uploads to',
  's3:GetObject*': 'read, with versions and tags,',
  's3:Get*': 'read everything about',
  's3:List*': 'perform any list action on',
  's3:Put*': 'write and change',
  's3:Delete*': 'perform any delete action on',
  's3:PutObject*': 'write, tag and lock',
  's3:DeleteObject*': 'delete, with versions,',
  's3:BypassGovernanceRetention': 'bypass governance retention in',
  's3:PutObjectRetention': 'lock',
  's3:GetBucketPolicy': 'read the policy of',
  's3:PutBucketPolicy': 'change the policy of',
};

interface Statement {
  Effect?: string;
  Action?: string | string[];
  NotAction?: string | string[];
  Resource?: string | string[];
  NotResource?: string | string[];
  Condition?: Record<string, Record<string, string | string[]>>;
}

const list = (value: unknown): string[] =>
  value === undefined ? [] : Array.isArray(value) ? value.map(String) : [String(value)];

export function joined(words: string[], last: string): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} ${last} ${words.at(-1)}`;
}

/** Throws where the text is no JSON. */
export function read(text: string): Sentence[] {
  const policy = JSON.parse(text) as { Statement?: Statement | Statement[] };
  const statements =
    policy?.Statement === undefined ? [] : Array.isArray(policy.Statement) ? policy.Statement : [policy.Statement];
  const lines = linesOf(text);
  return statements.map((s, i) => {
    const resources = list(s.NotResource ?? s.Resource).map(resource);
    const named = resources.length > 4 ? [...resources.slice(0, 3), `${resources.length - 3} more`] : resources;
    const isAdmin = list(s.Action).length > 0 && list(s.Action).every(a => /^(admin|kms):/.test(a));
    const what = isAdmin ? 'the store' : named.length === 0 ? 'it' : joined(named, 'and');
    return {
      isAllowed: s.Effect === 'Allow',
      verbs: verbsOf(s),
      what: s.NotResource === undefined ? what : `everything except ${what}`,
      only: conditions(s.Condition),
      lines: lines[i] ?? [1, 1],
    };
  });
}

/**
 * A verb with an object of its own goes into a second sentence. Otherwise "read and abort multipart uploads to photos" would seem to
 * allow reading only the uploads.
 */
function verbsOf(statement: Statement): string[] {
  const verbs = [...new Set(list(statement.NotAction ?? statement.Action).map(action => Verbs[action] ?? action))];
  const hasObject = (verb: string) => / (of|to|on|in|about)$/.test(verb);
  const groups = [verbs.filter(verb => !hasObject(verb)), verbs.filter(hasObject)].filter(group => group.length > 0);
  if (statement.NotAction !== undefined) {
    // The exceptions must stay in one sentence. There, the plain verbs come last, next to their object.
    return [`do everything except ${joined(groups.reverse().flat(), 'and')}`];
  }

  return groups.map(group => joined(group, statement.Effect === 'Allow' ? 'and' : 'or'));
}

function resource(arn: string): string {
  const path = arn.replace(/^arn:aws:s3:::/, '');
  if (path === '*' || path === '*/*') return 'all buckets';
  if (!path.includes('/')) return `the bucket ${path}`;
  return path.endsWith('/*') && path.indexOf('/') === path.length - 2
    ? `everything in ${path.slice(0, -2)}`
    : path.replace(/\/\*$/, '/');
}

function conditions(all: Statement['Condition']): string {
  const parts = Object.entries(all ?? {}).flatMap(([test, keys]) =>
    Object.entries(keys).map(([key, value]) => {
      const values = joined(list(value), 'or');
      if (key === 'aws:SourceIp') return test === 'NotIpAddress' ? `not from ${values}` : `only from ${values}`;
      if (key === 's3:prefix') return `only under ${values.replace(/\*/g, '') || 'any prefix'}`;
      return `only if ${key} ${test} ${values}`;
    }),
  );
  return parts.join(', ');
}

/** Where the statements stand in a text that is known to be JSON. */
export function linesOf(text: string): [number, number][] {
  const found: [number, number][] = [];
  let [line, depth, begin, isIn] = [1, 0, 0, false];
  for (let i = 0; i < text.length; i++) {
    const c = text[i]!;
    if (c === '\n') {
      line++;
    } else if (c === '"') {
      const from = i + 1;
      while (text[++i] !== '"') if (text[i] === '\\') i++;
      // Only the policy itself is open here: this is one of its own names or values.
      if (depth === 1) isIn = isIn || text.slice(from, i) === 'Statement';
    } else if (c === '{' || c === '[') {
      depth++;
      if (isIn && c === '{' && begin === 0) begin = depth * 1e6 + line;
    } else if (c === '}' || c === ']') {
      if (begin !== 0 && c === '}' && Math.floor(begin / 1e6) === depth) {
        found.push([begin % 1e6, line]);
        begin = 0;
      }

      depth--;
    } else if (c === ',' && depth === 1) {
      isIn = false;
    }
  }

  return found;
}
