import { expect, test } from 'vitest';
import { linesOf, read } from './sentences';
import { folderPolicy } from './templates';

const text = JSON.stringify(
  {
    Version: '2012-10-17',
    Statement: [
      {
        Effect: 'Allow',
        Action: 's3:ListBucket',
        Resource: 'arn:aws:s3:::photos',
        Condition: { StringLike: { 's3:prefix': 'ridge/*' } },
      },
      { Effect: 'Deny', Action: ['s3:PutObject', 's3:DeleteObject'], Resource: 'arn:aws:s3:::photos/ridge/raw/*' },
      {
        Effect: 'Allow',
        Action: 's3:GetObject',
        Resource: 'arn:aws:s3:::exports/*',
        Condition: { IpAddress: { 'aws:SourceIp': '10.20.0.0/16' } },
      },
    ],
  },
  null,
  2,
);

const summarize = (policy: string) =>
  read(policy).flatMap(s => s.verbs.map(verbs => `${s.isAllowed ? 'May' : 'May never'} ${verbs} ${s.what}${s.only && `, ${s.only}`}.`));

test('a verb with its own object does not share a sentence with plain verbs', () => {
  expect(summarize(JSON.stringify(folderPolicy('photos', 'ridge/', true))).slice(1)).toEqual([
    'May read, write and delete photos/ridge/.',
    'May abort multipart uploads to photos/ridge/.',
  ]);
});

test('the exceptions of NotAction stay in one sentence', () => {
  const Statement = { Effect: 'Allow', NotAction: ['s3:DeleteObject', 's3:DeleteObjectVersion'], Resource: 'arn:aws:s3:::a/b/*' };
  expect(summarize(JSON.stringify({ Statement }))).toEqual(['May do everything except delete versions of and delete a/b/.']);
});

test('statements are sentences', () => {
  expect(summarize(text)).toEqual([
    'May list the bucket photos, only under ridge/.',
    'May never write or delete photos/ridge/raw/.',
    'May read everything in exports, only from 10.20.0.0/16.',
  ]);
});

test('each statement knows its lines', () => {
  const lines = text.split('\n');
  for (const [from, to] of linesOf(text)) {
    expect(lines[from - 1]).toBe('    {');
    expect(lines[to - 1]).toMatch(/^    \}/);
  }

  expect(linesOf(text)).toHaveLength(3);
  expect(linesOf('{"Version":"Statement",\n"Statement":\n{"Effect":"Allow",\n"Action":"a{\\"}"}\n}')).toEqual([[3, 4]]);
});
