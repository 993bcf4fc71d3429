export type Language = 'en' | 'pt';

export type Template<Params> = Readonly<Record<Language, (params: Params) => string>>;

/** Declares a catalogue entry whose sentences contain values. The values must survive JSON. */
export const withParams = <Params>(template: Template<Params>): Template<Params> => template;
