import { kinds, parametersOf } from '../../src/reports/kinds/kinds.ts';
import { code, page, table } from './markdown.ts';

export const reportKindsPage = (): string => {
  const rows = kinds.map((kind) => {
    const oneOf = parametersOf(kind, 'one-of').map(code).join(' or ');
    return [
      code(kind.name),
      kind.audience === 'client' ? 'customers and areas' : 'areas',
      [...parametersOf(kind, 'required').map(code), oneOf].filter(Boolean).join(', '),
      parametersOf(kind, 'optional').map(code).join(', '),
      kind.about,
    ];
  });

  return page(
    'Report kinds',
    'The reports on orders. [Report files](report-files.md#kinds) explains their filters and columns.',
    [table(['Kind', 'For', 'Required', 'Optional', 'Content'], rows)],
  );
};
