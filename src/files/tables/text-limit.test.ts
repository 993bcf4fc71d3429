import { expect, it } from 'vitest';
import { workbookParts, zipOf } from '../../../test/files/workbook.ts';
import { readTable } from '../reading/table.ts';

const sharingOneText = async (cells: number) => {
  const parts = workbookParts([['nota'], ...Array.from({ length: cells }, () => [0])]);
  const [sheet, links] = ['xl/worksheets/sheet1.xml', 'xl/_rels/workbook.xml.rels'];
  const type = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships/sharedStrings';

  const bytes = await zipOf({
    ...parts,
    [sheet]: String(parts[sheet]).replaceAll('><v>0</v>', ' t="s"><v>0</v>'),
    [links]: String(parts[links]).replace(
      '</',
      `<Relationship Id="s" Type="${type}" Target="sharedStrings.xml"/></`,
    ),
    'xl/sharedStrings.xml': `<sst><si><t>${'x'.repeat(32_000)}</t></si></sst>`,
  });
  return readTable({ name: 'notas.xlsx', bytes }, { headerLine: 1 });
};

it('refuses a small workbook whose cells repeat one long text far beyond its size', async () => {
  expect((await sharingOneText(10)).rows).toHaveLength(10);
  await expect(sharingOneText(10_000)).rejects.toThrow('times the size of the workbook');
});
