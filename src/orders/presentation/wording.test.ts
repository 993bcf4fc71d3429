import { expect, it } from 'vitest';
import { orderWordings } from './wording.ts';

it.each([
  ['JUCESP 123', 'Contrato social (registro JUCESP 123)'],
  ['JUCESP – Registro nº 123', 'Contrato social (JUCESP – Registro nº 123)'],
])('a citation of the registry %s says "registro" once', (registry, citation) => {
  const { source } = orderWordings['pt-BR'].ground;

  expect(source(undefined, { kind: 'contrato_social', registry })).toBe(citation);
});
