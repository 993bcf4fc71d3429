# A CNAB 240 collection return file (retorno de cobrança): one row for each segment T with its segment U.
# The positions are FEBRABAN's. Banks differ in places, so compare them with your bank's manual.
layout:
  width: 240
  records:
    file_header:
      when: { 8: '0' }
      role: header
      fields:
        banco: { at: 1-3 }
        gerado_em: { at: 144-151, date: ddMMyyyy }
    batch_header:
      when: { 8: '1' }
      role: header
      fields:
        lote: { at: 4-7, decimals: 0 }
    segment_t:
      when: { 8: '3', 14: T }
      role: row
      fields:
        movimento: { at: 16-17 }
        nosso_numero: { at: 38-57 }
        documento: { at: 59-73 }
        vencimento: { at: 74-81, date: ddMMyyyy }
        valor: { at: 82-96, decimals: 2 }
        pagador: { at: 149-188 }
        tarifa: { at: 199-213, decimals: 2 }
    segment_u:
      when: { 8: '3', 14: U }
      role: continuation
      fields:
        juros: { at: 18-32, decimals: 2 }
        valor_pago: { at: 78-92, decimals: 2 }
        valor_liquido: { at: 93-107, decimals: 2 }
        credito_em: { at: 146-153, date: ddMMyyyy }
    segment_y:
      when: { 8: '3', 14: 'Y' }
      role: skip
    batch_trailer:
      when: { 8: '5' }
      role: trailer
      checks:
        - { at: 18-23, count: all, since: batch_header }
    file_trailer:
      when: { 8: '9' }
      role: trailer
      checks:
        - { at: 18-23, count: [batch_header] }
        - { at: 24-29, count: all }
