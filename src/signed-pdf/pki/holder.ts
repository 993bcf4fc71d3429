import { ObjectIdentifier } from 'asn1js';
import { isCnpj } from '../../shared/cpf-cnpj.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import type { Holder } from '../contract.ts';
import { childrenOf, contentsOf, taggedChild } from './asn1.ts';
import { type Certificate, commonName, extensionIds, extensionOf, subjectAttribute } from './certificate.ts';

// ICP-Brasil's certificate profiles are defined in DOC-ICP-04. Resolution 211/2024 covers the subject's
// serial number and electronic seal certificates.
const personData = '2.16.76.1.3.1';
const companyNumber = '2.16.76.1.3.3';
/** The object identifiers of the company's name and of the person responsible for its certificate. */
const otherCompanyData = ['2.16.76.1.3.2', '2.16.76.1.3.4', '2.16.76.1.3.8'];
const sealPolicy = /^2\.16\.76\.1\.2\.20[12](\.|$)/;

/**
 * For a certificate extension whose value is a list, returns the entries that start with an object
 * identifier, each with that identifier.
 */
const entriesOf = (certificate: Certificate, extension: string) =>
  childrenOf(extensionOf(certificate, extension)).flatMap((entry) => {
    const [id] = childrenOf(entry);
    return id instanceof ObjectIdentifier ? [{ id: id.getValue(), entry }] : [];
  });

const only = (values: readonly string[]): string | null =>
  new Set(values).size === 1 ? (values[0] ?? null) : null;

/**
 * Identifies a certificate's holder. A certificate with any company attribute is never treated as a person's,
 * and a CPF is never taken from the common name.
 */
export const holderOf = (certificate: Certificate): Holder => {
  const { subject } = certificate.fields;
  const others = entriesOf(certificate, extensionIds.alternativeNames);
  // Authorities use various ASN.1 string types. Dropping zero bytes also decodes the wide-character ones.
  const texts = (wanted: string): string[] =>
    others
      .filter(({ id }) => id === wanted)
      .map(({ entry }) => contentsOf(taggedChild(entry, 0)).toString('latin1').replaceAll('\0', ''));
  const serials = subjectAttribute(subject, '2.5.4.5');
  const name = commonName(subject)?.replace(/:(\d{11}|[\dA-Z]{12}\d\d)$/, '') ?? null;
  const cnpjs = [...texts(companyNumber), ...serials].filter(isCnpj);
  const company = { cpf: null, cnpj: only(cnpjs), name };
  if (entriesOf(certificate, extensionIds.policies).some(({ id }) => sealPolicy.test(id)))
    return { holder: 'seal', ...company };
  if (others.some(({ id }) => id === companyNumber || otherCompanyData.includes(id)))
    return { holder: 'company', ...company };
  if (cnpjs.length > 0) return { holder: 'seal', ...company };
  // ICP-Brasil's personal data attribute holds the date of birth (8 digits), then the CPF (11 digits).
  const cpf = only([...texts(personData).map((text) => text.slice(8, 19)), ...serials].filter(isCpf));
  return { holder: cpf ? 'person' : 'unknown', cpf, cnpj: null, name };
};
