# A Ltda with a holding, quotas, a procuração, a sub-delegation and an approval. All companies and people are fictitious.
areas:
  - { id: JUR01, name: Jurídico }

companies:
  - cnpj: 11.222.441/0001-54
    name: Horizonte Participações S.A.
    people:
      - { cpf: 900.000.311-35, name: Marina Teles, email: marina@horizonte.example, role: diretor, until: 2025-04-30, afterTerm: stays }
      - { cpf: 900.000.312-16, name: Paulo Viana, email: paulo@horizonte.example, role: diretor }
    rules:
      - { power: "*", allow: [{ diretor: 2 }] }
      # The by-laws say that the same directors sign these too.
      - { power: [sign_guarantee, sell_real_estate, encumber_real_estate], allow: [{ diretor: 2 }] }

  - cnpj: 11.222.442/0001-07
    name: Horizonte Logística Ltda
    instruments:
      - { id: contrato, kind: contrato_social, title: 5ª alteração, issued: 2024-02-01, registry: JUCESP 123.456/24-1 }
      # Adding `revokedAt` here ends the powers of both Tiago and Vera.
      - id: procuracao
        kind: procuracao
        issued: 2025-01-10
        until: 2099-12-31
        grantedBy: [900.000.313-05]
        powers: [open_account, operate_account, sign_credit_contract]
        upTo: "100000.00"
      - { id: subst, kind: substabelecimento, issued: 2025-03-05, delegatedFrom: procuracao, upTo: "20000.00" }
    people:
      # It signs through its own mandate, above.
      - { cnpj: 11.222.441/0001-54, name: Horizonte Participações S.A., role: sócio, weight: 70, instrument: contrato }
      - { cpf: 900.000.313-05, name: Sílvia Rocha, email: silvia@horizonte.example, role: sócia-administradora, weight: 30, instrument: contrato }
      - { cpf: 900.000.314-88, name: Tiago Nunes, email: tiago@horizonte.example, role: procurador, instrument: procuracao }
      - { cpf: 900.000.315-69, name: Vera Matos, email: vera@horizonte.example, role: procurador, instrument: subst, delegatedBy: { cpf: 900.000.314-88 } }
    rules:
      - power: "*"
        allow: [{ administrador: 1 }]
        delegable: true
        instrument: contrato
        clause: 7ª
        text: A sociedade é representada por sua administradora, que pode nomear procuradores.
      - { instrument: contrato, clause: 8ª, power: [sell_real_estate, encumber_real_estate], require: [{ sócio: { weight: "2/3" } }], unless: [reuniao] }
      - { instrument: contrato, clause: 9ª, power: sign_credit_contract, above: "1000000.00", forbid: true, unless: [reuniao] }
      - { instrument: contrato, clause: 10ª, power: sign_guarantee, forbid: true }
    facts:
      reuniao: aprovação em reunião de sócios
    approvals:
      - { fact: reuniao, upTo: "5000000.00", until: 2099-12-31, powers: [sign_credit_contract] }
