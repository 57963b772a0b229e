// @vitest-environment jsdom
import { expect, it } from 'vitest';
import { readConfiguration } from './inventory';
import { Xml } from './xml';

it('reads a failed journal without an inventory, and does not take an unknown lag for zero', () => {
  const xml = Xml.read(`<GetBucketMetadataConfigurationResult><MetadataConfigurationResult>
    <JournalTableConfigurationResult>
      <TableStatus>FAILED</TableStatus><Error><ErrorMessage>The store is full.</ErrorMessage></Error>
      <RecordExpiration><Expiration>DISABLED</Expiration></RecordExpiration>
    </JournalTableConfigurationResult>
    <InventoryTableConfigurationResult><ConfigurationState>DISABLED</ConfigurationState></InventoryTableConfigurationResult>
  </MetadataConfigurationResult></GetBucketMetadataConfigurationResult>`);
  expect(readConfiguration(xml)).toEqual({
    inventory: null,
    journal: { status: 'FAILED', error: 'The store is full.' },
    journalDays: null,
    lagSeconds: null,
  });
});
