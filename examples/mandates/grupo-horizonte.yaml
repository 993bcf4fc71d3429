# Shows most features of a mandates file. All companies and people are fictitious.
powers:
  - { key: sell_real_estate, name: Vender imóvel }
  - { key: encumber_real_estate, name: Hipotecar imóvel }

areas:
  - { id: JUR01, name: Jurídico }

people:
  # Someone who signs for themselves, for example as a guarantor.
  - { cpf: 900.000.301-63, name: Helena Prado, email: helena@aurora.example, born: 1979-03-14, maritalStatus: married, spouse: 900.000.302-44 }
  - { cpf: 900.000.302-44, name: Otávio Lins, email: otavio@aurora.example, born: 1975-08-02, maritalStatus: married, spouse: 900.000.301-63 }

companies:
  - cnpj: 11.222.441/0001-54
    name: Horizonte Participações S.A.
    people:
      - { cpf: 900.000.311-35, name: Marina Teles, email: marina@horizonte.example, role: diretor, until: 2025-04-30, afterTerm: stays }
      - { cpf: 900.000.312-16, name: Paulo Viana, email: paulo@horizonte.example, role: diretor }
    rules:
      - { power: "*", template: em-conjunto, with: { administradores: diretor, quantos: 2 } }
      - { power: [sign_guarantee, sell_real_estate, encumber_real_estate], require: [{ diretor: 2 }] }

  - cnpj: 11.222.442/0001-07
    name: Horizonte Logística Ltda
    instruments:
      - { id: contrato, kind: contrato_social, title: 5ª alteração, issued: 2024-02-01, registry: JUCESP 123.456/24-1 }
      # Adding `revokedAt` here ends the powers of both Tiago and Vera.
      - { id: proc-tiago, kind: procuracao, issued: 2025-01-10, until: 2099-12-31, powers: [open_account, sign_credit_contract, issue_credit_note] }
      - { id: subst-vera, kind: substabelecimento, issued: 2025-03-05, delegatedFrom: proc-tiago }
    people:
      # It signs through its own mandate, above.
      - { cnpj: 11.222.441/0001-54, name: Horizonte Participações S.A., role: sócio, weight: 70 }
      - { cpf: 900.000.313-05, name: Sílvia Rocha, email: silvia@horizonte.example, role: sócio, weight: 30 }
      - { cpf: 900.000.313-05, name: Sílvia Rocha, role: administrador, instrument: contrato, clause: 6ª }
      - cpf: 900.000.314-88
        name: Tiago Nunes
        email: tiago@horizonte.example
        role: procurador
        instrument: proc-tiago
        upTo: "100000.00"
        limits: [{ per: quarter, upTo: "300000.00" }]
      - { cpf: 900.000.315-69, name: Vera Matos, email: vera@horizonte.example, role: procurador, instrument: subst-vera, upTo: "20000.00", delegatedBy: { cpf: 900.000.314-88 } }
    rules:
      - power: "*"
        exceptPowers: [sell_real_estate]
        upTo: "1000000.00"
        signers: [{ administrador: 1 }, { procurador: 1 }]
        instrument: contrato
        clause: 7ª
        text: Até R$ 1.000.000,00, a sociedade é representada por um administrador ou por um procurador, exceto na venda de imóveis.
      - { power: "*", needs: [reuniao], signers: [{ sócio: { weight: majority } }] }
      - { power: sign_guarantee, forbid: true }
      - { power: encumber_real_estate, forbid: true, unless: [reuniao] }
    facts:
      reuniao: aprovação em reunião de sócios
    approvals:
      - { fact: reuniao, upTo: "5000000.00", until: 2099-12-31, powers: [sign_credit_contract] }
