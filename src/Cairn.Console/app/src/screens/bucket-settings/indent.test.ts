import { expect, it } from 'vitest';
import { indent } from './XmlSetting';

it('indents a document without changing its values', () => {
  expect(indent('<?xml version="1.0"?>\n<A xmlns="http://a/"><B><C></C><D> </D></B><E/></A>')).toBe(
    '<A xmlns="http://a/">\n  <B>\n    <C></C>\n    <D> </D>\n  </B>\n  <E/>\n</A>',
  );
});
