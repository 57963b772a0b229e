import { useState } from 'react';
import type { Cluster, LayoutChange, Layout as LayoutState } from '../../api/types';
import { counted } from '../../format';
import { Check, TextField } from '../../parts/Field';
import { Panel } from '../../parts/Panel';
import { groupBy } from '../../store/group';
import { driveName, findDrive, nodeStanding } from '../../store/health';
import { changesDrives, withCodeChoice } from './change';
import css from './Layout.module.css';

const toggled = (list: string[] | undefined, value: string) =>
  list?.includes(value) ? list.filter(v => v !== value) : [...(list ?? []), value];

export interface Choice {
  layout: LayoutState;
  change: LayoutChange;
  set: (next: LayoutChange) => void;
}

/** Nodes and drives that wait to be part of the store. */
export function TakeIn({ layout, change, set }: Choice) {
  const zones = [...new Set(layout.drives.map(d => d.zone).filter(z => z !== undefined))];
  const isMember = (node: string) => layout.drives.some(d => d.node === node && d.duty !== 'left');
  const unselected = layout.candidates.filter(c => !change.add?.includes(c.node));
  const select = (add: string[]) => {
    // A code alone would select all waiting nodes again.
    const next = { ...change, add };
    set(changesDrives(next) ? next : withCodeChoice(next, ''));
  };
  return (
    <Panel title="Add nodes and drives">
      {layout.candidates.length === 0 ? (
        <p className="second">
          Nothing is waiting to join. Restart a node with more drives, or start a new node with the endpoints of all
          nodes.
        </p>
      ) : (
        <ul className={css.choices}>
          {layout.candidates.map(c => (
            <li key={c.node}>
              <Check
                checked={change.add?.includes(c.node) ?? false}
                onChange={() => select(toggled(change.add, c.node))}>
                <strong className="name-long">{c.node}</strong> with {counted(c.drives.length, 'new drive')}
                {c.zone !== undefined && ` in zone ${c.zone}`}
              </Check>
              {change.add?.includes(c.node) && zones.length > 0 && !isMember(c.node) && (
                <div className={css.zone}>
                  <TextField
                    label={`Zone of ${c.node}`}
                    isBare
                    list="zones"
                    placeholder={c.zone ?? 'zone'}
                    defaultValue={change.zones?.[c.node] ?? ''}
                    onBlur={e => set({ ...change, zones: { ...change.zones, [c.node]: e.target.value.trim() } })}
                  />
                  <span className="note">failure domain</span>
                </div>
              )}
            </li>
          ))}
        </ul>
      )}
      {layout.candidates.length > 1 && unselected.length > 0 && (
        <button type="button" className={css.more} onClick={() => select(layout.candidates.map(c => c.node))}>
          Select all
        </button>
      )}
      <datalist id="zones">
        {zones.map(z => (
          <option key={z} value={z} />
        ))}
      </datalist>
    </Panel>
  );
}

/** Nodes and drives that are to be emptied, or kept after all. */
export function Drain({ layout, cluster, change, set }: Choice & { cluster: Cluster | undefined }) {
  const isChosen = (id: string) => change.drain?.includes(id) ?? false;
  const [isSingle, setSingle] = useState(layout.drives.some(d => isChosen(d.id)));
  const order = cluster?.nodes.flatMap(n => n.drives.map(d => d.id)) ?? [];
  const nodes = [
    ...groupBy(
      layout.drives.filter(d => d.duty !== 'left').sort((a, b) => order.indexOf(a.id) - order.indexOf(b.id)),
      d => d.node,
    ),
  ];
  return (
    <Panel title="Drain">
      <ul className={css.choices}>
        {nodes.map(([name, drives]) => {
          const node = cluster?.nodes.find(n => n.name === name);
          const standing = node && nodeStanding(node);
          const isLeaving = drives.every(d => d.duty === 'leaving');
          return (
            <li key={name}>
              {isLeaving ? (
                <Check
                  checked={change.keep?.includes(name) ?? false}
                  onChange={() => set({ ...change, keep: toggled(change.keep, name) })}>
                  Keep <strong className="name-long">{name}</strong>, which is being drained
                </Check>
              ) : (
                <Check checked={isChosen(name)} onChange={() => set({ ...change, drain: toggled(change.drain, name) })}>
                  <strong className="name-long">{name}</strong>{' '}
                  <span className="second">
                    {[drives[0]!.zone, standing && standing.state !== 'ok' ? standing.words : null].filter(Boolean).join(', ')}
                  </span>
                </Check>
              )}
              {isSingle && !isLeaving && !isChosen(name) && (
                <ul className={css.drives}>
                  {drives.map((d, i) => {
                    const found = findDrive(cluster, d.id);
                    return (
                      <li key={d.id}>
                        <Check
                          checked={isChosen(d.id)}
                          disabled={d.duty === 'leaving'}
                          onChange={() => set({ ...change, drain: toggled(change.drain, d.id) })}>
                          {found === null ? `Drive ${i + 1}` : driveName(found.node, found.drive).split(' on ')[0]}{' '}
                          <span className="note mono">{found?.drive.path}</span>
                        </Check>
                      </li>
                    );
                  })}
                </ul>
              )}
            </li>
          );
        })}
      </ul>
      <button type="button" className={css.more} onClick={() => setSingle(!isSingle)}>
        {isSingle ? 'Select whole nodes' : 'Select individual drives'}
      </button>
    </Panel>
  );
}
