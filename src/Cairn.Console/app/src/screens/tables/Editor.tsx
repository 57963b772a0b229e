import {
  acceptCompletion,
  autocompletion,
  closeBrackets,
  closeCompletion,
  moveCompletionSelection,
  type Completion,
} from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { keywordCompletionSource, PostgreSQL, schemaCompletionSource, SQLDialect, type SQLNamespace } from '@codemirror/lang-sql';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { Annotation, Compartment, StateEffect, StateField, type Extension } from '@codemirror/state';
import { Decoration, EditorView, highlightActiveLine, keymap, lineNumbers, placeholder } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { useEffect, useImperativeHandle, useRef, type Ref } from 'react';
import { flushSync } from 'react-dom';
import type { Table } from '../../api/tables';
import { mentionsOf, partsOf, quoted } from './statement';
import css from './Tables.module.css';

/** Fewer words than PostgreSQL has, which would colour names such as "name" and "month". */
const dialect = SQLDialect.define({
  ...PostgreSQL.spec,
  keywords:
    'all and anti as asc asof at between by case cast cross delete desc distinct else end except exclude exists explain filter from ' +
    'full group having ilike in inner intersect interval is join left like limit not nulls offset on or order outer over partition ' +
    'qualify recursive replace right select semi set then union update using values when where window with',
  builtin: 'approx_quantile avg coalesce count date_trunc max median min now quantile_cont round strftime sum unnest',
  types: 'bigint blob boolean date decimal double integer json timestamptz varchar',
});

const colours = HighlightStyle.define([
  { tag: [tags.keyword, tags.standard(tags.name)], color: 'var(--c3)', fontWeight: '650' },
  { tag: tags.string, color: 'var(--c4)' },
  { tag: tags.special(tags.string), color: 'var(--ink)' },
  { tag: [tags.number, tags.bool, tags.null], color: 'var(--c2)' },
  { tag: tags.typeName, color: 'var(--c1)' },
  { tag: tags.comment, color: 'var(--ink-3)' },
]);

const theme = EditorView.theme({
  '&': { height: '100%' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--mono)', fontSize: '0.95em', lineHeight: '1.55' },
  '.cm-content': { caretColor: 'var(--ink)' },
  '.cm-gutters': { background: 'var(--surface)', color: 'var(--ink-3)', border: 'none', padding: '0 var(--s1)' },
  '.cm-activeLine': { background: 'color-mix(in srgb, var(--ink) 3%, transparent)' },
  '.cm-placeholder': { color: 'var(--ink-3)' },
  '.cm-tooltip': { background: 'var(--surface)', border: '1px solid var(--line-2)', borderRadius: 'var(--radius)', overflow: 'clip' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': { fontFamily: 'var(--mono)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li': { padding: 'var(--s1) var(--s2)' },
  '.cm-tooltip-autocomplete ul li[aria-selected]': { background: 'var(--accent-soft)', color: 'var(--ink)' },
  '.cm-completionDetail': { color: 'var(--ink-2)', fontStyle: 'normal' },
});

const setMistake = StateEffect.define<{ from: number; to: number } | null>();
const mistakeField = StateField.define({
  create: () => Decoration.none,
  update(marks, change) {
    const effect = change.effects.find(e => e.is(setMistake));
    if (effect === undefined) return change.docChanged ? Decoration.none : marks;
    return Decoration.set(effect.value ? [Decoration.mark({ tagName: 'mark' }).range(effect.value.from, effect.value.to)] : []);
  },
  provide: field => EditorView.decorations.from(field),
});

const complete = (view: EditorView) => acceptCompletion(view) || (moveCompletionSelection(true)(view) && acceptCompletion(view));
const completion = new Compartment();
const fromScreen = Annotation.define<true>();

/** Keywords, tables, and the columns of the tables that the statement names; of all while it names none. */
function completionOf(tables: Table[]): Extension {
  const columnsOf = (table: Table) =>
    table.columns.map((c): Completion => ({ label: c.name, apply: quoted(c.name), detail: c.type, boost: 1 }));
  // CodeMirror splits a name at each period that is not escaped.
  const pathOf = (table: Table) => partsOf(table.name).map(part => part.replaceAll('.', '\\.')).join('.');
  const schema: SQLNamespace = Object.fromEntries(tables.map(t => [pathOf(t), columnsOf(t)]));
  return autocompletion({
    icons: false,
    // Enter after a whole word makes a new line.
    selectOnOpen: false,
    override: [
      keywordCompletionSource(dialect, true),
      schemaCompletionSource({ dialect, schema }),
      context => {
        const word = context.matchBefore(/[\p{L}\d_.'"]*/u)!;
        const line = context.state.sliceDoc(context.state.doc.lineAt(context.pos).from, word.from);
        if (/[.'"]|^\d/.test(word.text) || (word.text === '' && !context.explicit) || /--|\b(from|join)\s+$/i.test(line)) return null;
        const named = mentionsOf(context.state.doc.toString(), tables.map(t => t.name)).map(m => m.table);
        return { from: word.from, options: tables.filter(t => named.length === 0 || named.includes(t.name)).flatMap(columnsOf) };
      },
    ],
  });
}

export interface EditorHandle {
  /** Writes at the cursor. */
  insert(text: string): void;
}

interface Props {
  text: string;
  tables: Table[];
  /** A place in this text. */
  mistake: { from: number; to: number } | null;
  onChange: (text: string) => void;
  handle: Ref<EditorHandle>;
}

export function Editor({ text, tables, mistake, onChange, handle }: Props) {
  const box = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  useEffect(() => {
    const made = (view.current = new EditorView({
      parent: box.current!,
      extensions: [
        lineNumbers(),
        history(),
        highlightActiveLine(),
        closeBrackets(),
        dialect,
        syntaxHighlighting(colours),
        theme,
        mistakeField,
        completion.of([]),
        placeholder('SELECT count(*) FROM …'),
        // Ctrl Enter belongs to the screen. Tab leaves the field, unless it takes a completion.
        keymap.of([
          { key: 'Tab', run: complete },
          { key: 'Mod-Enter', run: view => closeCompletion(view) && false },
          ...defaultKeymap.filter(k => k.key !== 'Mod-Enter'),
          ...historyKeymap,
        ]),
        EditorView.contentAttributes.of({ 'aria-label': 'Statement', tabindex: '0' }),
        // At once: the next key may run the statement, and must not find the text before this change.
        EditorView.updateListener.of(({ docChanged, transactions, state }) => {
          if (docChanged && !transactions.some(t => t.annotation(fromScreen))) flushSync(() => onChange(state.doc.toString()));
        }),
      ],
    }));
    return () => made.destroy();
  }, [onChange]);

  useEffect(() => {
    const { doc } = view.current!.state;
    if (doc.toString() === text) return;
    view.current!.dispatch({ changes: { from: 0, to: doc.length, insert: text }, annotations: fromScreen.of(true) });
  }, [text]);
  useEffect(() => view.current!.dispatch({ effects: completion.reconfigure(completionOf(tables)) }), [tables]);
  useEffect(() => {
    view.current!.dispatch({ effects: [setMistake.of(mistake), ...(mistake ? [EditorView.scrollIntoView(mistake.from)] : [])] });
  }, [mistake]);
  useImperativeHandle(handle, () => ({
    insert(name) {
      view.current!.dispatch(view.current!.state.replaceSelection(name));
      view.current!.focus();
    },
  }));

  return <div ref={box} className={css.editor} />;
}
