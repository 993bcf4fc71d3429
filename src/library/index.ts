/**
 * `lastro`: what the definition files of pipelines and credit models import. Needs Node 24.
 * @module
 */
export { z } from 'zod';
export type { Model, ModelDeclaration } from '../models/definition/declaration.ts';
export { defineModel, type ModelKit } from '../models/definition/define.ts';
export { defineFeatures, type Features } from '../models/definition/features.ts';
export { pgCursorSource } from '../pipelines/cdc/pg-cursor.ts';
export { pgLogicalSource } from '../pipelines/cdc/pg-logical.ts';
export { databaseSource } from '../pipelines/database/database-source.ts';
export { definePipeline, defineSqlModel, type PipelineKit, secret } from '../pipelines/define.ts';
export { csvFile } from '../pipelines/definition/csv-file.ts';
export type {
  Check,
  CustomSource,
  Gold,
  HttpSource,
  Pagination,
  Pipeline,
  PipelineDeclaration,
  Secret,
  Silver,
  SilverColumn,
  Source,
  SourcePage,
  StreamSource,
} from '../pipelines/definition/declaration.ts';
export type {
  GoldInput,
  HttpSourceInput,
  HttpSourceShorthand,
  PipelineInput,
  PipelineShorthand,
  SilverColumnInput,
} from '../pipelines/definition/input.ts';
