import { showBytes } from '../shared/bytes.ts';

/** Dollars for one GB during one month. */
export type StoragePrices = { readonly dynamodbStoragePrice: number; readonly s3StoragePrice: number };

/**
 * The list prices of both Standard classes in us-east-1, as of November 2024: aws.amazon.com/dynamodb/pricing and
 * aws.amazon.com/s3/pricing.
 */
export const defaultStoragePrices: StoragePrices = { dynamodbStoragePrice: 0.25, s3StoragePrice: 0.023 };

/** AWS bills storage in binary gigabytes. */
const gigabyte = 2 ** 30;

/** The size of the same orders in both places. */
type Sizes = { readonly dynamodbBytes: number; readonly lakeBytes: number };

export type Saving = Sizes & StoragePrices & { readonly dollarsPerMonth: number };

/** Prices the storage that orders no longer take in DynamoDB, less what they take in the lake. */
export const monthlySaving = (sizes: Sizes, prices: Partial<StoragePrices> = {}): Saving => {
  const { dynamodbStoragePrice, s3StoragePrice } = { ...defaultStoragePrices, ...prices };
  const before = (sizes.dynamodbBytes / gigabyte) * dynamodbStoragePrice;
  const after = (sizes.lakeBytes / gigabyte) * s3StoragePrice;

  return { ...sizes, dynamodbStoragePrice, s3StoragePrice, dollarsPerMonth: before - after };
};

/** Shows cents, and two digits of a smaller amount. */
const showDollars = (dollars: number): string =>
  Math.abs(dollars) >= 0.1
    ? dollars.toFixed(2)
    : dollars.toLocaleString('en', { maximumSignificantDigits: 2 });

export const savingText = (saving: Saving): string =>
  `US$ ${showDollars(saving.dollarsPerMonth)} a month: ` +
  `${showBytes(saving.dynamodbBytes)} less in DynamoDB at US$ ${saving.dynamodbStoragePrice} per GB, ` +
  `${showBytes(saving.lakeBytes)} more in S3 at US$ ${saving.s3StoragePrice} ` +
  '(excludes the storage freed in secondary indexes)';
