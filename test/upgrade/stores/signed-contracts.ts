import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { contractPdf, signPdf } from '../../services/builders/signed-pdfs.ts';
import { testAuthority } from '../../services/builders/signing-authority.ts';
import { put, readFile } from '../driver.ts';
import { placeLoan } from '../loans.ts';
import { cnpj, hilda, osmar } from './mandates.ts';
import type { Store } from './store.ts';

const [signedOnce, signedTwice] = ['inputs/contract-1.pdf', 'inputs/contract-2.pdf'];

const authority = testAuthority();

/** A contract that one of the two directors of `mandates` has signed with her certificate. */
export const signedContracts: Store<string> = {
  since: '0.4.0',
  isServed: true,

  prepare: async ({ env, folder }) => {
    env.SIGNATURE_TRUST ??= await authority.writeTrust(join(folder, 'inputs/trust'));
  },

  fill: async (old) => {
    const contract = contractPdf();
    const named = { sha256: hash('sha256', contract), length: contract.length };
    const orderKey = await placeLoan(old, cnpj, { contract: named });

    const signBy = (pdf: Buffer, { name, cpf }: typeof hilda): Buffer =>
      signPdf(pdf, authority.person(name, cpf), { at: new Date(Date.now() + 1_000) });
    const body = signBy(contract, hilda);
    put(old.site, signedOnce, body);
    put(old.site, signedTwice, signBy(body, osmar));

    await old.call('POST', `/v1/orders/${orderKey}/signed-document`, { body });
    return orderKey;
  },

  read: async ({ site, call, http }, orderKey) => {
    const { state, signing } = await call('GET', `/v1/orders/${orderKey}`);
    assert.deepEqual(
      [state, signing.signatures.map(({ counts }) => counts)],
      ['awaiting_signatures', [true]],
    );

    const file = readFile(site, signedOnce);
    const { bytes } = await http('GET', `/v1/orders/${orderKey}/papers/${hash('sha256', file)}`);
    assert.ok(bytes.equals(file), 'the stored file differs');
  },

  write: async ({ site, call }, orderKey) => {
    const body = readFile(site, signedTwice);
    assert.equal((await call('POST', `/v1/orders/${orderKey}/signed-document`, { body })).state, 'signed');
  },
};
