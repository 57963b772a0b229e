import { expect, it } from 'vitest';
import { TableError } from '../../api/tables';
import { EmptyDraft, isNotOffered, lagOf, mappingOf, rejectedRowsOf, summarize, toRequest } from './sources';

it('summarizes sources by their most urgent state', () => {
  const sources = (['running', 'running', 'paused', 'failing', 'stopped'] as const).map(state => ({ state }));
  expect([0, 2, 3, 4, 5].map(length => summarize(sources.slice(0, length)))).toEqual([
    { mark: 'off', text: 'unknown' },
    { mark: 'ok', text: '2 running' },
    { mark: 'off', text: '1 paused' },
    { mark: 'warn', text: '1 failing' },
    { mark: 'bad', text: '1 stopped' },
  ]);
});

it('does not show an unknown lag as zero', () => {
  expect([{}, { lag: 0 }].map(lagOf)).toEqual(['unknown', '0']);
});

it('hides a denial and an older release, but not a server error', () => {
  const errors = [403, 404, 500, 503].map(status => new TableError(new Response(null, { status }), '', undefined));
  expect(errors.map(isNotOffered)).toEqual([true, true, false, false]);
});

it('quotes the names in the query for rejected messages', () => {
  const sql = rejectedRowsOf({ topic: "it's", rejected_table: 'shop.new-orders_rejected' });
  expect(sql).toContain(`FROM shop."new-orders_rejected"\nWHERE topic = 'it''s'`);
});

it('sends only the fields of the form that are filled in', () => {
  const draft = { ...EmptyDraft, brokers: 'b:1', topic: 'a', table: ' t ', key: 'x, y,', authority: 'unused' };
  expect(toRequest(draft)).toEqual({ brokers: 'b:1', topic: 'a', table: 't', format: 'json', key: ['x', 'y'], metadata: false, tls: false });
  expect(toRequest({ ...draft, user: 'me', password: ' secret ' })).toMatchObject({ sasl: true, sasl_password: ' secret ' });
});

it('shows a mapping as options', () => {
  expect(mappingOf({ format: 'json', key: ['x', 'y'], time: 'at:s', metadata: false })).toBe('--format json --key x --key y --time at:s');
});
