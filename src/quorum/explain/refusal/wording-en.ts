import type { RefusalWording } from './wording-pt-br.ts';

const and = new Intl.ListFormat('en-GB');

const absence: RefusalWording['absence'] = ({ day, lastDay, money }, cause, names) => {
  const who = and.format(names);
  const has = names.length > 1 ? 'have' : 'has';

  switch (cause.code) {
    case 'revoked':
      return `the powers of ${who} were revoked on ${day(cause.at)}`;
    case 'term_ended':
      return `the term of ${who} ended on ${lastDay(cause.at)}`;
    case 'grant_ended':
      return `the power of attorney of ${who} expired on ${lastDay(cause.at)}`;
    case 'not_begun':
      return `the powers of ${who} only begin on ${day(cause.at)}`;
    case 'on_leave':
      return `${who} ${has} no term of office until after ${lastDay(cause.at)}`;
    case 'value_limit':
      return `${who} may sign only up to ${money(cause.maxCents)}`;
    case 'period_limit':
      return `${who} ${has} too little of this period's limit left`;
    case 'suspended':
      return `the powers of ${who} are suspended`;
    case 'upheld':
      return `a reservation bars ${who} from this act`;
    case 'deceased':
      return `the death of ${who} is on record`;
    case 'not_granted':
      return `${who} ${has} no power of attorney for this act or amount`;
    case 'source':
      return `whoever delegated to ${who} lacks this power`;
    case 'operator_inactive':
      return `${who} ${has} no active operator record in the channel`;
    case 'no_account_access':
      return `${who} ${has} no access to the account in the channel`;
    case 'company_no_quorum':
      return `nobody can sign this act for ${who}`;
    case 'requester':
      return `${who} requested the act and so may not sign it`;
    case 'declined':
      return `${who} declined to sign`;
    case 'not_chosen':
      return `the order does not list ${who} among its signers`;
  }
};

export const refusalEnglish: RefusalWording = {
  clause: (clause) => (/^\d/.test(clause) ? `clause ${clause}` : clause),
  rule: 'the rule',
  grant: 'the power of attorney',
  company: 'the company',
  of: (source, company) => `${source} of ${company}`,
  ofGrant: (source) => `${source} of the power of attorney`,
  above: (amount) => `above ${amount}`,
  signatureOf: (names) => `the signature of ${and.format(names)}`,
  signatures: (count) => `${count} more ${count === 1 ? 'signature' : 'signatures'}`,
  requires: (source, demand, causes) => `${source} requires ${demand}, and ${causes.join('; ')}`,
  forbids: (source) => `${source} forbids this act`,
  onlyUpTo: (source, signers, limit, amount) =>
    `${source} authorises ${signers} only up to ${limit}, and no rule covers this amount (${amount})`,

  absence,
  others: (count) => `${count} more`,
  moreMissing: (count) => `${count} more ${count === 1 ? 'is' : 'are'} missing`,
  vacant: 'the record has nobody in that role',
  only: (names) => `the record has only ${and.format(names)} in that role`,
  countedOnce: (names) => `only ${and.format(names)} can sign, and each person counts once`,
  noCombination: 'those who can sign do not form that combination',
  refused: 'its refusal is on record',

  cure: (steps) => `To resolve this, ${and.format(steps)}`,
  orSuccessor: ', or register the successor',
  appoint: 'register the missing signer, with the minutes or power of attorney that empowers them',
  replace: 'record the document that says who takes their place',
  grantAct: 'record a power of attorney that covers this act and amount',
  approve: 'record a document that replaces the refusal',
};
