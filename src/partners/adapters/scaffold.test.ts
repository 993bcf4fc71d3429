import { expect, it } from 'vitest';
import { areaOutput } from './outputs.ts';
import { adapterTemplate } from './scaffold.ts';

it("the template of a parameters adapter has each of an area's settings", () => {
  const template = adapterTemplate('parameters');

  expect(Object.keys(areaOutput.shape).filter((setting) => !template.includes(` ${setting}:`))).toEqual([]);
});

it('the template of a civilRecords adapter shows the form of each civil field', () => {
  const template = adapterTemplate('civilRecords');

  expect(template).toMatch(/^import \{ birthdaysOf,.*birthdays: birthdaysOf\(born\)/s);
  expect(template).toMatch(/'full', 'assisted', 'represented'.*married: true, separate: .*, spouse: /s);
});
