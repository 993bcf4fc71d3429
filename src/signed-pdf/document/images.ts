import { hash } from 'node:crypto';
import { Matrix, PdfArray, type PdfObject, PdfStream } from '@libpdf/core';
import jpeg from 'jpeg-js';
import { type Box, transformed } from './box.ts';
import { nameOf, numberOf, type Revision } from './revision.ts';

/**
 * The largest contrast, out of 255, that counts as blank. Paper grain, JPEG noise and pale watermarks are
 * below it, and print is above it.
 */
const maxContrast = 48;
const jpegLimits = { maxResolutionInMP: 40, maxMemoryUsageInMB: 384 };

type Samples = { width: number; height: number; channels: number; bits: number; data: Uint8Array };
/**
 * A decoded image. `isTonal` means that similar sample values are similar colours, which is not true of
 * palette indexes.
 */
type Raster = Samples & { isTonal: boolean };

/**
 * Caches the last decoded JPEG, because each signature on a page needs the same image and decoding can take
 * seconds.
 */
let lastJpeg: { sha256: string; samples: WeakRef<Samples> } | undefined;

const decodeJpeg = (bytes: Uint8Array): Samples => {
  const sha256 = hash('sha256', bytes);
  const known = lastJpeg?.sha256 === sha256 && lastJpeg.samples.deref();
  if (known) return known;
  const options = { useTArray: true, formatAsRGBA: false, tolerantDecoding: false, ...jpegLimits } as const;
  const samples = { ...jpeg.decode(bytes, options), channels: 3, bits: 8 };
  lastJpeg = { sha256, samples: new WeakRef(samples) };
  return samples;
};

const deviceChannels = new Map(
  Object.entries({ DeviceGray: 1, CalGray: 1, DeviceRGB: 3, CalRGB: 3, DeviceCMYK: 4 }),
);

/** @throws if the image cannot be decoded, such as one in CCITT, JBIG2 or JPEG 2000 */
const rasterOf = ({ get, list }: Revision, image: PdfStream): Raster => {
  const listed = (key: string): (PdfObject | undefined)[] =>
    get(image, key) instanceof PdfArray ? list(image, key) : [get(image, key)];
  const [space, profile] = listed('ColorSpace');
  const tonalChannels = deviceChannels.get(nameOf(space) ?? '') ?? numberOf(get(profile, 'N'));
  const isRemapped = list(image, 'Decode').some((bound) => ![0, 1].includes(numberOf(bound) ?? -1));
  const isTonal = tonalChannels !== undefined && !isRemapped && !get(image, 'Mask');
  const filters = listed('Filter').filter((filter) => filter !== undefined);
  const isJpeg = nameOf(filters.at(-1)) === 'DCTDecode';
  const data = PdfStream.fromDict(
    {
      Filter: new PdfArray(isJpeg ? filters.slice(0, -1) : filters),
      DecodeParms: new PdfArray(listed('DecodeParms').flatMap((one) => one ?? [])),
    },
    image.data,
  ).getDecodedData();
  if (isJpeg) return { ...decodeJpeg(data), isTonal };
  const [width = 0, height = 0, bits = 1] = ['Width', 'Height', 'BitsPerComponent'].map((key) =>
    numberOf(get(image, key)),
  );
  const channels = tonalChannels ?? (!space || nameOf(space) === 'Indexed' ? 1 : 0);
  const length = Math.ceil((width * channels * bits) / 8) * height;
  const isWhole =
    [width, height].every((side) => Number.isInteger(side) && side > 0) && length <= data.length;
  if (!isWhole || ![1, 3, 4].includes(channels) || ![1, 2, 4, 8].includes(bits))
    throw new Error('expected the samples of an image');
  return { width, height, channels, bits, data, isTonal };
};

/**
 * Returns one colour channel of an image's pixel, from 0 to 255. `u` and `v` run from 0 to 1, from the top
 * left corner.
 */
const sampleAt = ({ width, height, channels, bits, data }: Raster, u: number, v: number, channel: number) => {
  const bit = (Math.floor(u * width) * channels + channel) * bits;
  const byte = data[Math.floor(v * height) * Math.ceil((width * channels * bits) / 8) + (bit >> 3)] ?? 0;
  const largest = 2 ** bits - 1;
  return (((byte >> (8 - bits - (bit & 7))) & largest) * 255) / largest;
};

/**
 * Returns the contrast (lightest minus darkest sample) in an area of an image, as it would look on white
 * paper. The area's coordinates run from 0 to 1 across the image.
 */
const contrastOf = (colour: Raster, mask: Raster | undefined, area: Box): number => {
  const [columns, rows] = [
    Math.max(colour.width, mask?.width ?? 0),
    Math.max(colour.height, mask?.height ?? 0),
  ];
  const [left, right] = [Math.max(0, Math.floor(area.left * columns)), Math.min(1, area.right) * columns];
  const [top, bottom] = [Math.max(0, Math.floor((1 - area.top) * rows)), Math.min(1, 1 - area.bottom) * rows];
  const paper = colour.isTonal ? (colour.channels === 4 ? 0 : 255) : -1;
  let contrast = 0;
  for (let channel = 0; channel < colour.channels; channel++) {
    let [darkest, lightest] = [255, -1];
    for (let row = top; row < bottom; row++)
      for (let column = left; column < right; column++) {
        const [u, v] = [(column + 0.5) / columns, (row + 0.5) / rows];
        const opacity = mask ? sampleAt(mask, u, v, 0) / 255 : 1;
        const tone = paper + opacity * (sampleAt(colour, u, v, channel) - paper);
        darkest = Math.min(darkest, tone);
        lightest = Math.max(lightest, tone);
      }
    contrast = Math.max(contrast, lightest - darkest);
  }
  return contrast;
};

const inverseOf = ({ a, b, c, d, e, f }: Matrix): Matrix =>
  Matrix.fromArray([d, -b, -c, a, c * f - d * e, b * e - a * f].map((entry) => entry / (a * d - b * c)));

/** Whether an image, placed by `matrix`, is known to show nothing within an area of the page. */
export const isBlankAt = (revision: Revision, image: PdfStream, matrix: Matrix, area: Box): boolean => {
  const { get, list } = revision;
  const soft = get(image, 'SMask');
  const within = transformed(area, inverseOf(matrix));
  const isInverted = numberOf(list(soft, 'Decode')[0]) === 1;
  if (get(image, 'Mask') instanceof PdfStream || isInverted || !Object.values(within).every(Number.isFinite))
    return false;
  try {
    const colour = rasterOf(revision, image);
    const mask = soft instanceof PdfStream ? rasterOf(revision, soft) : undefined;
    if (mask && !mask.isTonal) return false;
    return contrastOf(colour, mask, within) <= (colour.isTonal ? maxContrast : 0);
  } catch {
    return false;
  }
};
