import { s3, s3Xml } from './s3';
import type { Xml } from './xml';

export interface MetadataTable {
  /** CREATING, BACKFILLING, ACTIVE or FAILED. */
  status: string;
  error: string | null;
}

export interface MetadataConfiguration {
  /** Null if the bucket keeps only a journal. */
  inventory: MetadataTable | null;
  journal: MetadataTable;
  /** Null if the journal's records never expire. */
  journalDays: number | null;
  lagSeconds: number | null;
}

const readTable = (xml: Xml | null | undefined): MetadataTable => ({
  status: xml?.text('TableStatus') ?? 'CREATING',
  error: xml?.first('Error')?.text('ErrorMessage') ?? null,
});

export function readConfiguration(xml: Xml): MetadataConfiguration {
  const result = xml.first('MetadataConfigurationResult');
  const inventory = result?.first('InventoryTableConfigurationResult');
  const journal = result?.first('JournalTableConfigurationResult');
  const expiration = journal?.first('RecordExpiration');
  return {
    inventory: inventory?.text('ConfigurationState') === 'ENABLED' ? readTable(inventory) : null,
    journal: readTable(journal),
    journalDays: expiration?.text('Expiration') === 'ENABLED' ? expiration.number('Days') : null,
    lagSeconds: result?.first('LagSeconds') ? result.number('LagSeconds') : null,
  };
}

const InventoryOn = '<InventoryTableConfiguration><ConfigurationState>ENABLED</ConfigurationState></InventoryTableConfiguration>';

function journalXml(days: number | null): string {
  const expiration = days === null ? '<Expiration>DISABLED</Expiration>' : `<Expiration>ENABLED</Expiration><Days>${days}</Days>`;
  return `<JournalTableConfiguration><RecordExpiration>${expiration}</RecordExpiration></JournalTableConfiguration>`;
}

/** The S3 Metadata operations, which manage a bucket's inventory and journal. */
export const metadataTables = {
  read: async (bucket: string, signal: AbortSignal) =>
    readConfiguration(await s3Xml('GET', bucket, '', { metadataConfiguration: '' }, { signal })),
  create(bucket: string, journalDays: number) {
    const body = `<MetadataConfiguration>${journalXml(journalDays)}${InventoryOn}</MetadataConfiguration>`;
    return s3('POST', bucket, '', { metadataConfiguration: '' }, { body });
  },
  enableInventory: (bucket: string) => s3('PUT', bucket, '', { metadataInventoryTable: '' }, { body: InventoryOn }),
  setJournalDays: (bucket: string, days: number | null) => s3('PUT', bucket, '', { metadataJournalTable: '' }, { body: journalXml(days) }),
  remove: (bucket: string) => s3('DELETE', bucket, '', { metadataConfiguration: '' }),
};
