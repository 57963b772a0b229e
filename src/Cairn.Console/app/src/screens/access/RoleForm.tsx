import { useState } from 'react';
import { admin } from '../../api/admin';
import type { Role } from '../../api/types';
import { useMay } from '../../frame/session';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Buttons } from '../../parts/Dialog';
import { Check, TextArea, TextField } from '../../parts/Field';
import { useChange, usePolicies, useRoles } from './data';
import css from './Access.module.css';

const Example = {
  Version: '2012-10-17',
  Statement: [{ Effect: 'Allow', Principal: { AWS: 'arn:aws:iam:::user/NAME' }, Action: 'sts:AssumeRole' }],
};

function parse(text: string): { value?: unknown; error?: string } {
  try {
    return text.trim() === '' ? {} : { value: JSON.parse(text) };
  } catch (e) {
    return { error: `This is not valid JSON. ${(e as Error).message}` };
  }
}

/** Edits a role, or creates one. */
export function RoleForm({ role, onClose }: { role?: Role; onClose: () => void }) {
  const canEdit = useMay()('admin:CreateUser');
  const roles = useRoles().data ?? [];
  const known = usePolicies().data?.map(p => p.name) ?? [];
  const [name, setName] = useState(role?.name ?? '');
  const [description, setDescription] = useState(role?.description ?? '');
  const [trustText, setTrust] = useState(JSON.stringify(role?.trust ?? Example, null, 2));
  const [inlineText, setInline] = useState(role?.policy ? JSON.stringify(role.policy, null, 2) : '');
  const [policies, setPolicies] = useState(role?.policies ?? []);
  const { isBusy, error, change } = useChange();
  const [trust, inline] = [parse(trustText), parse(inlineText)];
  const isTaken = role === undefined && !isBusy && roles.some(r => r.name === name);
  const canSave = canEdit && !isTaken && !trust.error && !inline.error;
  const save = async () => {
    const request = { name, policies, trust: trust.value, policy: inline.value, ...(description && { description }) };
    if (await change(() => admin.putRole(request), `${name} was saved and applies immediately.`)) onClose();
  };
  return (
    <form
      className={css.form}
      onSubmit={e => {
        e.preventDefault();
        void save();
      }}>
      {role === undefined ? (
        <TextField
          label="Name"
          required
          autoFocus
          value={name}
          hint={roles.length === 0 ? 'Once there is a role, clients that use other role names are refused.' : undefined}
          error={isTaken ? 'A role with this name already exists.' : undefined}
          onChange={e => setName(e.target.value)}
        />
      ) : (
        <TextField label="ARN" readOnly value={role.arn} />
      )}
      <TextField label="Description" value={description} onChange={e => setDescription(e.target.value)} />
      <TextArea
        label="Trust policy"
        hint="This policy says who may assume the role."
        required
        rows={12}
        value={trustText}
        error={trust.error}
        onChange={e => setTrust(e.target.value)}
      />
      <section className={css.part}>
        <h3>Policies</h3>
        {[...new Set([...known, ...(role?.policies ?? [])])].map(policy => (
          <Check
            key={policy}
            checked={policies.includes(policy)}
            onChange={e => setPolicies(e.target.checked ? [...policies, policy] : policies.filter(p => p !== policy))}>
            {policy}
          </Check>
        ))}
      </section>
      <TextArea
        label="Inline policy (optional)"
        rows={inlineText === '' ? 2 : 12}
        value={inlineText}
        error={inline.error}
        onChange={e => setInline(e.target.value)}
      />
      {error !== null && <Failure error={error} />}
      <Buttons>
        <Button kind="main" type="submit" isBusy={isBusy} disabled={!canSave}>
          {role === undefined ? 'Create role' : 'Save'}
        </Button>
        <Button onClick={onClose}>Cancel</Button>
      </Buttons>
    </form>
  );
}
