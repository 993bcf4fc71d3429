# Invented papers that are easy to misread, and the exact rules of `allow` and `require`. The answers are model-labelled.
# A person is one letter, which also stands for their CPF; HOLDING is the CNPJ of `holding`. Orders are of 15 June 2026.
# Acts and answers are written as in companies.yaml, with an amount in reais after the act if it differs.
# `advice` lists every warning about the rules. `refused` is the start of the only error.
- papers: Either managing partner signs. A guarantee needs all partners.
  people: [{ cpf: A, role: sócia-administradora }, { cpf: B, role: administrador, title: Sócio-Administrador }, { cpf: C, role: sócio }]
  rules: [&one { power: "*", allow: [{ administrador: 1 }] }, &partners { power: sign_guarantee, require: [{ sócio: all }] }]
  expected: { loan: A|B, aval: A+B+C }
- papers: Any administrator signs; guarantees need all; above R$ 100,000, two.
  people: [&A { cpf: A, role: administrador }, &B { cpf: B, role: administrador }, &C { cpf: C, role: administrador }]
  rules:
    - *one
    - &everybody { power: sign_guarantee, require: [{ administrador: all }] }
    - &ceiling { power: "*", above: "100000.00", require: [{ administrador: 2 }] }
  expected: { aval 1000: A+B+C, aval 900000: A+B+C, loan 100000: A|B|C, loan open: A+B|A+C|B+C, account: A|B|C }
- papers: Administrators give no guarantees. Above R$ 100,000, two sign.
  people: [*A, *B]
  rules: [&noGuarantees { power: "*", exceptPowers: [sign_guarantee], allow: [{ administrador: 1 }], delegable: true }, *ceiling]
  expected: { aval 900000: "-", mortgage: "?", secured: A+B }
- papers: A administers. Real estate needs most of the capital, which B holds.
  people: [*A, { cpf: A, role: sócio, weight: 30 }, { cpf: B, role: sócio, weight: 70 }]
  rules: [*one, &capital { power: [sell_real_estate, encumber_real_estate], require: [{ sócio: { weight: majority } }] }]
  expected: { mortgage: A+B }
- papers: A administers. Real estate needs most of the capital, which she holds.
  people: [*A, { cpf: A, role: sócio, weight: 75 }, { cpf: B, role: sócio, weight: 25 }]
  rules: [*one, *capital]
  expected: { mortgage: A }
- papers: Two directors sign; above R$ 1 million, with the president; guarantees, the president and the finance director.
  people: &board [{ cpf: A, role: diretor, title: Presidente }, { cpf: B, role: diretor, title: Financeiro }, { cpf: C, role: diretor }]
  rules:
    - &directors { power: "*", allow: [{ diretor: 2 }] }
    - { power: "*", above: "1000000.00", require: [{ Presidente: 1 }] }
    - { power: sign_guarantee, require: [{ Presidente: 1, Financeiro: 1 }] }
  expected: { loan 2000000: A+B|A+C, aval: A+B }
- papers: The stricter clause on guarantees is mistaken for an allow.
  people: *board
  rules: [*directors, { power: sign_guarantee, allow: [{ Presidente: 1, Financeiro: 1 }] }]
  expected: { aval: A+B|A+C|B+C }
  advice: ["stricter_allow rules[1]"]
- papers: Guarantees need the other partner's authorisation. It is on record for up to R$ 1,000.
  people: [*A, { cpf: A, role: sócio }, { cpf: B, role: sócio }]
  rules: [*one, { power: sign_guarantee, require: [{ sócio: all }], unless: [autorização] }]
  approvals: [{ fact: autorização, upTo: "1000.00" }]
  expected: { aval: A+B, aval 1000: A }
- papers: Guarantees need all partners, and none was entered.
  people: [*A]
  rules: [*one, *partners]
  expected: { aval: "-" }
  advice: ["role_not_held rules[1].require[0]", "require_unmet rules[1]"]
- papers: The síndico and the subsíndico sign. A loan needs the assembly.
  people: [{ cpf: A, role: síndico }, { cpf: B, role: subsíndico }]
  rules: [{ power: "*", allow: [{ síndico: 1, subsíndico: 1 }] }, { power: sign_credit_contract, forbid: true, unless: [assembleia] }]
  expected: { loan: "?", account: A+B }
- papers: The president signs; loans, with the treasurer.
  people: &officers [{ cpf: A, role: presidente }, { cpf: B, role: tesoureiro }]
  rules: [&president { power: "*", allow: [{ presidente: 1 }] }, { power: sign_credit_contract, require: [{ presidente: 1, tesoureiro: 1 }] }]
  expected: { loan: A+B, ccb: A+B, account: A }
- papers: All contracts need both officers. The treasurer opens accounts, but the exception was left out.
  people: *officers
  rules: [*president, { power: "*", require: [{ presidente: 1, tesoureiro: 1 }] }, &accounts { power: open_account, allow: [{ tesoureiro: 1 }] }]
  expected: { account: A+B }
  advice: ["allow_adds_nobody rules[2]"]
- papers: All contracts need both officers. The treasurer opens accounts.
  people: *officers
  rules: [{ power: "*", allow: [{ presidente: 1, tesoureiro: 1 }] }, *accounts]
  expected: { account: B, loan: A+B }

- papers: A signs up to R$ 100,000, and grants loans and accounts.
  instruments: [&byA { id: p, kind: procuracao, issued: 2026-06-01, grantedBy: [A], powers: [open_account, sign_credit_contract] }]
  people: [{ cpf: A, role: administrador, upTo: "100000.00" }, *B, &P { cpf: P, role: procurador, instrument: p }]
  rules: [&delegable { power: "*", allow: [{ administrador: 1 }], delegable: true }]
  expected: { loan 900000: B, loan 100000: A|B|P, account: A|B|P, ccb 1: A|B }
- papers: The by-laws let any attorney sign, but the grantor has a ceiling.
  instruments: [*byA]
  people: [{ cpf: A, role: administrador, upTo: "100000.00" }, *P]
  rules: [{ power: "*", allow: [{ administrador: 1 }, { procurador: 1 }] }]
  expected: { loan 900000: "?", loan: A|P }
- papers: Administrators give no guarantees, and A grants them.
  instruments: [{ id: p, kind: procuracao, issued: 2026-06-01, grantedBy: [A], powers: [sign_credit_contract, sign_guarantee] }]
  people: [*A, *P]
  rules: [*noGuarantees]
  expected: { aval: "-", loan: A|P }
  advice: ["grant_act_unusable instruments[0]"]
- papers: Two sign jointly, and each may name attorneys. A names herself.
  instruments: [{ id: p, kind: procuracao, issued: 2026-06-01, grantedBy: [A], powers: [sign_credit_contract], grantorsConfirmed: true }]
  people: [*A, *B, { cpf: A, role: procurador, instrument: p }]
  rules: [{ power: "*", allow: [{ administrador: 2 }], delegable: true }, { power: grant_power_of_attorney, allow: [{ administrador: 1 }] }]
  expected: { loan: A+B }
- papers: The contract forbids naming attorneys, and A names one.
  instruments: [{ id: p, kind: procuracao, issued: 2026-06-01, grantedBy: [A], powers: [sign_credit_contract] }]
  people: &withAttorney [*A, { cpf: P, role: procurador, instrument: p }]
  rules: [*noGuarantees, { power: grant_power_of_attorney, forbid: true }]
  expected: { loan: A }
- papers: The contract forbids naming attorneys only after A has named one.
  instruments: [{ id: p, kind: procuracao, issued: 2026-06-01, grantedBy: [A], powers: [sign_credit_contract] }]
  people: *withAttorney
  rules: [*noGuarantees, { power: grant_power_of_attorney, forbid: true, from: 2026-06-10 }]
  expected: { loan: A|P }
- papers: The by-laws list their acts, and say nothing of naming attorneys. P signs with an administrator.
  instruments: [{ id: p, kind: procuracao, issued: 2026-06-01, grantedBy: [A], powers: [sign_credit_contract] }]
  people: *withAttorney
  rules:
    - { power: sign_credit_contract, allow: [{ administrador: 1, procurador: 1 }] }
    - { instrument: p, power: "*", require: [{ procurador: 1, administrador: 1 }] }
  expected: { loan: A+P }
- papers: The grantor is not in the record.
  instruments: [{ id: p, kind: procuracao, issued: 2026-06-01, grantedBy: [Z], powers: [sign_credit_contract] }]
  people: [{ cpf: A, role: administrador, upTo: "100000.00" }, *P]
  rules: [*delegable]
  expected: { loan: A, loan 900000: "?" }
- papers: The grantors are confirmed, but large acts are signed in person.
  instruments: [{ id: p, kind: procuracao, powers: [sign_credit_contract], grantorsConfirmed: true }]
  people: [*A, *B, *P]
  rules: [*delegable, *ceiling]
  expected: { loan: A|B|P, loan 900000: A+B }
- papers: The grantor has a limit per month for loans.
  instruments: [*byA]
  people: [{ cpf: A, role: administrador, limits: [{ per: month, upTo: "100000.00", powers: [sign_credit_contract] }] }, *P]
  rules: [*delegable]
  expected: { loan: A, loan 900000: "?", account: A|P }
- papers: All three holders borrow together, and one has left. Any two of them open accounts.
  instruments: [*byA, { id: q, kind: procuracao, powers: [open_account], grantorsConfirmed: true }]
  people: [*A, *P, { cpf: Q, role: procurador, instrument: p }, { cpf: R, role: procurador, instrument: p, until: 2026-06-02 }, { cpf: T, role: procurador, instrument: q }]
  rules:
    - *delegable
    - { instrument: p, power: sign_credit_contract, require: [{ procurador: all }] }
    - { instrument: p, power: open_account, require: [{ procurador: 2 }], holdersOnly: true }
    - { instrument: q, power: open_account, require: [{ procurador: 2 }] }
  expected: { loan: A, account: A|P+Q }
  advice: ["require_unmet rules[1]"]
- papers: Two sub-delegates use P's grant together.
  instruments: [*byA, { id: s, kind: substabelecimento, delegatedFrom: p }]
  people: [*A, *P, { cpf: S, role: procurador, instrument: s, delegatedBy: { cpf: P } }, { cpf: T, role: procurador, instrument: s, delegatedBy: { cpf: P } }]
  rules: [*delegable, { instrument: s, power: "*", require: [{ procurador: 2 }] }]
  expected: { loan: A|P|S+T, aval: A }
- papers: P sub-delegates without reserve.
  instruments: [*byA, { id: s, kind: substabelecimento, issued: 2026-06-05, delegatedFrom: p, withoutReserve: true }]
  people: [*A, *P, { cpf: S, role: substabelecido, instrument: s, delegatedBy: { cpf: P } }]
  rules: [*delegable]
  expected: { loan: A|S, aval: A }

- papers: Officers stay until their successors take office, and they have.
  instruments: [{ id: a1, kind: ata, issued: 2024-04-01 }, { id: a2, kind: ata, issued: 2026-04-01, replaces: [a1] }]
  people: [{ cpf: A, role: presidente, instrument: a1, until: 2026-03-31, afterTerm: stays }, { cpf: C, role: presidente, instrument: a2 }]
  rules: [*president]
  expected: { loan: C }
- papers: The consolidated contract names only A.
  instruments:
    - { id: cs, kind: contrato_social, issued: 2022-03-01 }
    - { id: a1, kind: contrato_social, issued: 2023-05-01 }
    - { id: a2, kind: contrato_social, issued: 2026-05-01, replaces: [cs, a1] }
  people: [{ cpf: C, role: administrador, instrument: a1 }, { cpf: A, role: administrador, instrument: a2 }]
  rules: [{ instrument: cs, power: "*", signers: [{ administrador: 1 }] }, { instrument: a2, power: "*", allow: [{ administrador: 1 }] }]
  expected: { loan: A }
- papers: Guarantees need everybody, and C joined later.
  people: [*A, *B, { cpf: C, role: administrador, from: 2026-06-01 }]
  rules: [*one, *everybody]
  expected: { aval: A+B+C }
- papers: All administrators sign, and B's term has lapsed. "All" counts those in office.
  people: [*A, { cpf: B, role: administrador, until: 2026-05-31 }]
  rules: [{ power: "*", allow: [{ administrador: all }] }]
  expected: { loan: A }
- papers: The head office now signs jointly, and the branch's copy of the old rule has been ended.
  headOffice: { people: [*A, *B], rules: [{ power: "*", allow: [{ administrador: 2 }] }] }
  people: [*A, *B]
  rules: [{ power: "*", allow: [{ administrador: 1 }], until: 2026-05-31 }]
  expected: { loan: A+B }
- papers: The head office's rule with signers needs an approval, which binds the branch's allow.
  headOffice: { people: [*A], rules: [{ power: sign_credit_contract, signers: [{ administrador: 1 }], needs: [conselho] }] }
  people: [*B]
  rules: [*one]
  expected: { loan: "?", account: A|B }

- papers: Either signs. Real estate needs both, and guarantees for others are forbidden.
  people: [*A, *B]
  rules: [*one, { power: [sell_real_estate, encumber_real_estate], require: [{ administrador: all }] }, { power: sign_guarantee, forbid: true }]
  expected: { ccb: A|B, secured: A+B, mortgage: "?" }
- papers: A may not alienate real estate, entered as a sale only.
  people: [*A]
  rules: [*one, { power: sell_real_estate, forbid: true }]
  expected: { mortgage: A }
- papers: A may not alienate real estate.
  people: [*A]
  rules: [*one, { power: [sell_real_estate, encumber_real_estate], forbid: true }]
  expected: { mortgage: "-" }
- papers: The general rule excepts loans, and with them a CCB, although another rule allows loans.
  people: [*A, *B]
  rules: [{ power: "*", exceptPowers: [sign_credit_contract], allow: [{ administrador: 1 }] }, { power: sign_credit_contract, allow: [{ administrador: 2 }] }]
  expected: { loan: A+B, ccb: "-" }
- papers: Loans need 75% of the capital, which A had until C joined. The branch lists her again.
  headOffice:
    people: [&owner { cpf: A, role: sócio-gerente, weight: 75 }, { cpf: B, role: sócio, weight: 25 }, { cpf: C, role: sócio, weight: 1, from: 2026-06-01 }]
    rules: [{ power: "*", allow: [{ gerente: 1 }] }, { power: sign_credit_contract, require: [{ sócio: { weight: 75% } }] }]
  people: [*owner]
  expected: { loan: A+B|A+C }
- papers: Only the head office's president signs for the branch, although the other director also has shares.
  headOffice:
    people: [{ cpf: A, role: diretor, title: Presidente, weight: 50 }, { cpf: B, role: diretor, weight: 50 }]
    rules: [{ power: "*", allow: [{ Presidente: 1 }] }]
  expected: { loan: A }
- papers: A require is added to a record with signers.
  people: [*A, *B]
  rules: [&released { power: "*", signers: [{ administrador: 1 }] }, { power: sign_guarantee, require: [{ mandatory: [B] }] }]
  expected: { loan: A|B, aval: B }
- papers: The company says who signs for its holding, whose own require still binds.
  holding: &holding
    people: [{ cpf: H, role: diretor }, { cpf: I, role: diretor }]
    rules: [{ power: "*", allow: [{ diretor: 1 }] }, { power: sign_guarantee, require: [{ diretor: 2 }] }]
  people: &held [{ cnpj: HOLDING, role: administrador }, { cpf: R, role: representante }]
  rules: [*one, { power: "*", for: HOLDING, allow: [{ representante: 1 }] }]
  expected: { loan: R, aval: H+I+R }
- papers: A require for the holding leaves its own permissions in place.
  holding: *holding
  people: *held
  rules: [*one, { power: sign_credit_contract, for: HOLDING, require: [{ representante: 1 }] }]
  expected: { loan: H+R|I+R, account: H|I }

- papers: A procuração allows.
  instruments: [*byA]
  rules: [{ instrument: p, power: "*", allow: [{ procurador: 1 }] }]
  refused: "rules[0].allow: only the by-laws allow"
- papers: A procuração's rule is delegable.
  instruments: [*byA]
  rules: [{ instrument: p, power: "*", require: [{ procurador: 2 }], delegable: true }]
  refused: "rules[0].delegable: not allowed in a procuração"
- papers: An allow prevails.
  rules: [{ power: "*", allow: [{ diretor: 1 }], prevails: true }]
  refused: "rules[0].prevails: remove it"
- papers: An allow is lifted.
  rules: [{ power: "*", allow: [{ diretor: 1 }], unless: [ata] }]
  refused: 'rules[0].unless: an "allow" cannot be lifted'
- papers: A whole require needs a fact.
  rules: [{ power: "*", require: [{ diretor: 1 }], needs: [ata] }]
  refused: "rules[0].needs: not allowed on a whole"
- papers: An allow stands beside signers.
  rules: [*released, *one]
  refused: "rules[1].allow: cannot be in force beside"
- papers: A fraction is more than the whole.
  rules: [{ power: "*", require: [{ sócio: { weight: 4/3 } }] }]
  refused: "rules[0].require[0].sócio.weight: expected a share of the capital"
- papers: A managing partner's shares are missing.
  people: [{ cpf: A, role: sócio-administrador }]
  rules: [*capital]
  refused: "rules[0].require[0]: expected a weight"
