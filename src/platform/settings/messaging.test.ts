import { expect, it } from 'vitest';
import { parseConfig } from '../config.ts';

it.each([
  'desk@bank.example',
  '<desk@bank.example>',
  'Mesa de Assinaturas <desk@bank.example>',
  '"Mesa @ Banco, S.A." <desk@bank.example>',
])('accepts the sender %s', (MAIL_FROM) => {
  expect(parseConfig({ MAIL_FROM })).toMatchObject({ MAIL_FROM });
});

it.each([
  'Mesa',
  '<desk@bank.example> Mesa',
  'Mesa @ Banco <desk@bank.example>',
  '"Mesa <desk@bank.example>"',
])('refuses the sender %s before any e-mail is lost', (MAIL_FROM) => {
  expect(() => parseConfig({ MAIL_FROM })).toThrow(/MAIL_FROM.*Name <address>/s);
});
