import { expect, it } from 'vitest';
import { misspeltSettings } from './misspelt-settings.ts';

it.each([
  ['LASTRO_PROT', 'LASTRO_PORT'],
  ['DATABASE_URI', 'DATABASE_URL'],
  ['WEBHOOK_ALLOW_PRIVAT', 'WEBHOOK_ALLOW_PRIVATE'],
  ['LASTRO_DATABASE_URL', 'DATABASE_URL'],
  ['LASTRO_BACKUP_STOR', 'BACKUP_STORE'],
  ['lastro_home', 'LASTRO_HOME'],
  ['TWILIO_AUTH_TOKN', 'TWILIO_AUTH_TOKEN'],
  ['TWILIO_ACOUNT_SID', 'TWILIO_ACCOUNT_SID'],
  ['TWILIO_FORM', 'TWILIO_FROM'],
  ['TWILIO_URI', 'TWILIO_URL'],
  ['LASTRO_RUNBY', 'LASTRO_RUN_BY'],
])('suggests the intended setting for the misspelt variable %s, without showing its value', (name, meant) => {
  expect(misspeltSettings({ [name]: 'secret' })).toEqual([
    `${name} is not a setting and is ignored; did you mean ${meant}?`,
  ]);
});

it.each([
  ['SMPT_URL', 'SMTP_URL'],
  ['OBJECT_STORAGE', 'OBJECT_STORE'],
])('warns about %s even if %s is set, as the Compose file sets some', (name, meant) => {
  expect(misspeltSettings({ [name]: 'wanted', [meant]: 'default' })).toEqual([
    expect.stringContaining(`did you mean ${meant}?`),
  ]);
  expect(misspeltSettings({ [`${meant}2`]: 'second', [meant]: 'first' })).toEqual([]);
});

it("does not warn about valid settings or other programs' variables", () => {
  const names =
    'PATH PORT HOME AWS_PROFILE AWS_ENDPOINT_URL_S3 LASTRO_RUN_BY LASTRO_SERVICE_HOST LASTRO_TOKEN TWILIO_FROM TWILIO_API_KEY';
  const env = Object.fromEntries(names.split(' ').map((name) => [name, 'x']));
  expect(misspeltSettings({ ...env, DATABASE_URL: 'x', DATABASE_URI: 'x' })).toEqual([]);
});
