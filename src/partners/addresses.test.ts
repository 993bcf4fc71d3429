import { expect, it } from 'vitest';
import { emailOrNull, phoneOrNull } from './addresses.ts';

it.each(['ana@empresa.com.br', 'joão+banco@empresa.example'])('keeps the e-mail address %j', (email) =>
  expect(emailOrNull.parse(` ${email} `)).toBe(email),
);

it.each(['', ' ', '-', 'NAO POSSUI', 'ana@', 'ana@empresa', 'a@x.com;b@x.com', null])(
  'reads %j as no e-mail address',
  (email) => expect(emailOrNull.parse(email)).toBeNull(),
);

it.each(['+5511990000011', '(11) 99000-0011'])('keeps the phone number %j', (phone) =>
  expect(phoneOrNull.parse(phone)).toBe(phone),
);

it.each(['', '0', 'NAO POSSUI', '(00) 00000-0000', null])('reads %j as no phone number', (phone) =>
  expect(phoneOrNull.parse(phone)).toBeNull(),
);
