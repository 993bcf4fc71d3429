# B3's historical quotes (COTAHIST): one row for each instrument and trading day.
# Prices are for as many units as `fator_cotacao` says.
layout:
  width: 245
  records:
    header:
      when: { 1: '00' }
      role: header
    quote:
      when: { 1: '01' }
      fields:
        data_pregao: { at: 3-10, date: yyyyMMdd }
        codigo_bdi: { at: 11-12 }
        codigo_negociacao: { at: 13-24 }
        tipo_mercado: { at: 25-27 }
        emissor: { at: 28-39 }
        especificacao: { at: 40-49 }
        prazo_termo: { at: 50-52 }
        moeda: { at: 53-56 }
        preco_abertura: { at: 57-69, decimals: 2 }
        preco_maximo: { at: 70-82, decimals: 2 }
        preco_minimo: { at: 83-95, decimals: 2 }
        preco_medio: { at: 96-108, decimals: 2 }
        preco_ultimo: { at: 109-121, decimals: 2 }
        melhor_compra: { at: 122-134, decimals: 2 }
        melhor_venda: { at: 135-147, decimals: 2 }
        negocios: { at: 148-152, decimals: 0 }
        quantidade: { at: 153-170, decimals: 0 }
        volume: { at: 171-188, decimals: 2 }
        preco_exercicio: { at: 189-201, decimals: 2 }
        indicador_correcao: { at: 202 }
        vencimento: { at: 203-210, date: yyyyMMdd }
        fator_cotacao: { at: 211-217, decimals: 0 }
        exercicio_pontos: { at: 218-230, decimals: 6 }
        isin: { at: 231-242 }
        distribuicao: { at: 243-245 }
    trailer:
      when: { 1: '99' }
      role: trailer
