import type { Random } from './random.ts';

const listed = (text: string): string[] => text.trim().split(/,\s+/);

const given = listed(`
Ana, Antônio, Beatriz, Bruno, Camila, Carlos, Cecília, Daniel, Débora, Eduardo, Elisa, Fábio,
Fernanda, Gabriel, Helena, Heitor, Inês, Ivan, Joana, João, Júlia, Leandro, Letícia, Luís, Marcela,
Mateus, Natália, Otávio, Patrícia, Paulo, Rafael, Renata, Rodrigo, Sílvia, Sofia, Tiago, Valéria,
Vinícius, Yara, Zélia`);

const family = listed(`
Almeida, Araújo, Azevedo, Barbosa, Barros, Cardoso, Carvalho, Castro, Correia, Costa, Dias, Duarte,
Fernandes, Ferreira, Figueiredo, Fonseca, Freitas, Gomes, Gonçalves, Guimarães, Lacerda, Leite,
Lima, Lopes, Machado, Marques, Martins, Medeiros, Melo, Mendes, Monteiro, Moraes, Moreira,
Nascimento, Nogueira, Nunes, Oliveira, Pereira, Pinto, Queiroz, Ramos, Ribeiro, Rocha, Santana,
Santos, Silva, Siqueira, Souza, Tavares, Teixeira, Vasconcelos, Vieira`);

const trades = listed(`
Agropecuária, Alimentos, Autopeças, Bebidas, Calçados, Comércio de Tecidos, Construtora,
Distribuidora, Editora, Embalagens, Energia, Engenharia, Farmacêutica, Indústria Química,
Laticínios, Logística, Máquinas, Metalúrgica, Mineração, Móveis, Papel e Celulose, Pesca, Plásticos,
Sistemas, Supermercados, Têxtil, Transportes, Usina, Vidros, Vinícola`);

const places = listed(`
Alto Paraná, Araguaia, Aurora, Bela Vista, Boa Esperança, Campos Gerais, Cruzeiro do Sul,
Dois Irmãos, Guanabara, Horizonte, Ipê Amarelo, Itacolomi, Jequitibá, Lagoa Santa, Mantiqueira,
Mirante, Nova Era, Ouro Verde, Pampa, Pantanal, Pedra Branca, Planalto, Ponta Negra, Recôncavo,
Ribeirão, Santa Clara, São Bento, Serra Azul, Tabajara, Três Rios, Vale do Rio`);

export const personName = (random: Random): string =>
  random.chance(0.5)
    ? `${random.pick(given)} ${random.pick(family)} ${random.pick(family)}`
    : `${random.pick(given)} ${random.pick(family)}`;

export const companyName = (random: Random): string =>
  `${random.pick(trades)} ${random.pick(places)} ${random.pick(['Ltda.', 'Ltda.', 'S.A.'])}`;

/** Converts a name to the local part of an e-mail address: lower case, without accents, joined by dots. */
export const mailbox = (name: string): string =>
  name
    .normalize('NFD')
    .replace(/[^a-zA-Z ]/g, '')
    .toLowerCase()
    .replaceAll(' ', '.');
