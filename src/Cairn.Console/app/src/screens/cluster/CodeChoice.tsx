import { useState } from 'react';
import { Select, TextField } from '../../parts/Field';
import { Panel } from '../../parts/Panel';
import { readCodeChoice, withCodeChoice } from './change';
import type { Choice } from './Choices';
import css from './Layout.module.css';

const Named = 'named';

/** Chooses the erasure code, or keeps it. */
export function CodeChoice({ layout, change, set }: Choice) {
  const choice = readCodeChoice(change);
  const [isTyping, setTyping] = useState(false);
  const isNamed = !['', 'auto', 'keep'].includes(choice);
  const mode = isNamed || (isTyping && choice === '') ? Named : choice;
  const choose = (code: string) => set(withCodeChoice(change, code.trim()));
  return (
    <Panel title="Erasure code" note={layout.codeChange ? `changing to ${layout.code}` : layout.code}>
      <div className={css.stack}>
        <Select
          label="Code after the change"
          value={mode}
          options={[
            { value: '', text: layout.isCodeFixed ? `Unchanged (${layout.code})` : 'Automatic when the store grows' },
            { value: 'auto', text: 'Best for the size of the store' },
            { value: 'keep', text: `Keep ${layout.code}` },
            { value: Named, text: 'Specify a code' },
          ]}
          onChange={e => {
            setTyping(e.target.value === Named);
            choose(e.target.value === Named ? '' : e.target.value);
          }}
        />
        {mode === Named && (
          <TextField
            label="Data and parity shards"
            hint="For example 4+4 or EC:4. The number of shards can never shrink."
            defaultValue={choice}
            onBlur={e => choose(e.target.value)}
            onKeyDown={e => e.key === 'Enter' && choose(e.currentTarget.value)}
          />
        )}
      </div>
    </Panel>
  );
}
