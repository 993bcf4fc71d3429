import { expect, test } from 'vitest';
import { ruleDemandWords, type WordedRule } from './rules.ts';

test.each<[Omit<WordedRule, 'power'>, string]>([
  [
    { allow: [{ diretor: 'majority' }, { mandatory: ['1'] }], needs: ['ata'] },
    'permite a assinatura pela maioria dos diretores; ou Helena; sempre com ata da assembleia',
  ],
  [
    { allow: [{ diretor: 2 }], delegable: true },
    'permite a assinatura por 2 diretores; ou procurador para o ato, nomeado por quem cumpre esta regra',
  ],
  [
    { require: [{ sócio: { weight: '2/3' } }], unless: ['ata'] },
    'exige, entre os signatários, sócios com ao menos 2/3 do capital; salvo com ata da assembleia',
  ],
  [{ forbid: true, unless: ['ata'] }, 'proibido, salvo com ata da assembleia'],
])('%j is said in Portuguese', (rule, words) => {
  expect(ruleDemandWords({ power: '*', ...rule }, { 1: 'Helena', ata: 'ata da assembleia' })).toBe(words);
});
