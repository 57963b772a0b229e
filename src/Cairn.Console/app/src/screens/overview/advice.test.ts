import { expect, it } from 'vitest';
import type { Advice } from '../../api/types';
import { cluster, verdict } from '../../../dev/answers';
import { deedOf, setupAdvice, splitCommand } from './advice';

const advice = (code: string, subject: string, urgency: Advice['urgency'] = 'bad'): Advice => ({
  code,
  subject,
  urgency,
  message: '',
});

it('leads to the drive, the node or the plan that it is about', () => {
  expect(deedOf(advice('driveFailing', 'node2 /mnt/drive6'), cluster, true)).toEqual({
    title: 'Drive 6 on node2 is failing',
    button: 'View',
    to: '/cluster?drive=264ef207',
  });
  expect(deedOf(advice('driveFull', 'node2 drive 264ef207', 'warn'), cluster, true).title).toBe(
    'Drive 6 on node2 is nearly full',
  );
  expect(deedOf(advice('nodeAway', 'node3'), cluster, true).to).toBe('/cluster?node=node3');
  expect(deedOf(advice('drivesWait', 'node7:9000'), cluster, true)).toMatchObject({
    button: 'Review and add',
    to: '/cluster/layout?waiting',
  });
  expect(deedOf(advice('drivesWait', 'node7:9000'), cluster, false).button).toBe('View');
});

it('raises an alert whenever one lost disk can lose the data of a healthy store', () => {
  expect(setupAdvice(verdict)).toEqual([]);
  expect(setupAdvice({ ...verdict, drivesOnOneDevice: 4 })).toMatchObject([{ code: 'diskShared' }]);
  expect(setupAdvice({ ...verdict, parityShards: 0 })).toMatchObject([{ code: 'noRedundancy' }]);
});

it('shows an advised command once', () => {
  const commandLine = 'cairn admin heal';
  const remedy = { command: 'admin heal', arguments: [], needsStoppedNode: false, mayReviveData: false, commandLine };
  const parts = splitCommand({ ...advice('healing', ''), message: `Run: ${commandLine}`, remedy });
  expect(parts).toEqual({ text: 'Run:', command: commandLine });
});

it('keeps what it does not know', () =>
  expect(deedOf(advice('somethingNew', 'The moon'), undefined, true)).toEqual({
    title: 'The moon',
    button: 'View',
    to: '/cluster',
  }));
