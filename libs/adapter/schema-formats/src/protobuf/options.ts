import { create, type DescExtension, type DescField, type DescMessage, type Registry } from '@bufbuild/protobuf';
import { mergeFromText, toText } from '@bufbuild/protobuf/txtpb';
import * as wkt from '@bufbuild/protobuf/wkt';
import { readLiteral, withoutPlusSigns } from './literals';
import { messageOf, SourceError } from './source-error';
import { type SourceOption, splitTokens, type Token } from './source-tokens';
import type { NameResolver } from './symbols';

/** The descriptor of an element that can have options. */
export interface OptionOwner {
  readonly $typeName: string;
  options?: { $typeName: string; uninterpretedOption: wkt.UninterpretedOption[] } | undefined;
}

/** The options of one element as they are written, and the scope in which their names are resolved. */
export interface PendingOptions {
  readonly owner: OptionOwner;
  readonly scope: string;
  readonly options: readonly SourceOption[];
}

/** What resolves the names of custom options. */
export interface Extensions {
  readonly names: NameResolver;
  readonly registry: Registry;
}

/** What every part of a descriptor needs to be printed. */
export interface PrintContext extends Extensions {
  /**
   * With `source`, protoc gives each message the position that it has in the descriptor. `comparable` drops what
   * Confluent's Java client does not retain: it prints plain fields first, then oneofs, and then nested messages, and
   * it has its own punctuation in options.
   */
  readonly layout: 'source' | 'comparable';
}

const OPTION_TYPES = new Map<string, DescMessage | undefined>(
  [...wkt.file_google_protobuf_descriptor.messages, wkt.DescriptorProto_ExtensionRangeSchema].map((owner) => [
    owner.typeName,
    owner.fields.find(({ name }) => name === 'options')?.message,
  ]),
);

function optionTypeOf(owner: OptionOwner): DescMessage {
  const type = OPTION_TYPES.get(owner.$typeName);
  if (type === undefined) throw new Error(`${owner.$typeName} has no options`);
  return type;
}

/**
 * Stores options in their element's descriptor: without `extensions` the standard ones, which are needed to build a
 * registry, and with it the custom ones. A custom option that no import defines is kept as an uninterpreted option,
 * because Confluent's registry accepts it.
 */
export function interpretOptions({ owner, scope, options }: PendingOptions, extensions: Extensions | undefined): void {
  const type = optionTypeOf(owner);
  const assigned = new Set<string>();
  for (const option of options) {
    // A value may name an extension too: `features = { [pb.java] {} }`.
    const isCustom = option.name.some(isExtension) || option.value.includes('[ ');
    if (isCustom !== (extensions !== undefined)) continue;
    const target = (owner.options ??= create(type) as NonNullable<OptionOwner['options']>);
    const invalid = (problem: string) => new SourceError(`option ${option.name.join('.')} ${problem}`, option.offset);
    const path: (DescField | DescExtension)[] = [];
    for (const part of option.name) {
      const parent = path.length === 0 ? type : path.at(-1)?.message;
      const field = isExtension(part)
        ? extensions?.registry.getExtension(
            extensions.names.resolve(part.slice(1, -1), { scope, kinds: ['extension'] }) ?? '',
          )
        : parent?.fields.find(({ name }) => name === part && name !== 'uninterpreted_option');
      if (field !== undefined) path.push(field);
      else if (isExtension(part)) break;
      else throw invalid('is unknown');
    }
    if (path.length < option.name.length) {
      target.uninterpretedOption.push(uninterpreted(option));
      continue;
    }
    const prefix = path.map((field) => (field.kind === 'extension' ? `[${field.typeName}]` : field.name)).join(' { ');
    if (assigned.has(prefix) && path.at(-1)?.fieldKind !== 'list') throw invalid('is set twice');
    assigned.add(prefix);
    try {
      const text = `${prefix}: ${option.value}${' }'.repeat(path.length - 1)}`;
      mergeFromText(type, target, text, { registry: extensions?.registry });
    } catch (error) {
      throw invalid(`is invalid: ${messageOf(error)}`);
    }
  }
}

/** Returns the options of an element as `name = value`, in an order that does not depend on the source. */
export function printOptions(owner: OptionOwner, scope: string, { names, registry, layout }: PrintContext): string[] {
  if (owner.options === undefined) return [];
  const interpreted = { ...owner.options, uninterpretedOption: [] };
  const text = toText(optionTypeOf(owner), interpreted, { registry, printUnknownFields: true });
  // The text format has a field per line, and indents the lines inside a message.
  const printed = [...text.matchAll(/^([^\s:]+):? (.*(?:\n[ }].*)*)/gm)].map(([, key = '', value = '']) => {
    if (/^\d/.test(key)) throw new SourceError(`no import defines the option with number ${key}`, owner);
    const name = key.replace(/^\[(.*)\]$/, (_, fullName: string) =>
      names.resolve(fullName, { scope, kinds: ['extension'] }) === fullName ? `(${fullName})` : `(.${fullName})`,
    );
    return `${name} = ${value.replace(/\n */g, ' ')}`;
  });
  const unknown = owner.options.uninterpretedOption.map(({ name, aggregateValue }) => {
    const parts = name.map((part) => (part.isExtension ? `(${part.namePart})` : part.namePart));
    return `${parts.join('.')} = ${layout === 'comparable' ? comparableValue(aggregateValue) : aggregateValue}`;
  });
  return [...printed, ...unknown].map(withoutPlusSigns);
}

function isExtension(part: string): boolean {
  return part.startsWith('(');
}

/** `aggregate_value` holds the value as it is written, also if it is a scalar, whose type is unknown. */
function uninterpreted({ name, value }: SourceOption): wkt.UninterpretedOption {
  const parts = name.map((part) => ({ namePart: part.replace(/[()]/g, ''), isExtension: isExtension(part) }));
  return create(wkt.UninterpretedOptionSchema, { name: parts, aggregateValue: value });
}

/** Returns a value of unknown type without its optional separators, and with one notation for strings. */
function comparableValue(value: string): string {
  const tokens = splitTokens(value).filter(({ text }) => ![':', ',', ';'].includes(text));
  return tokens.map((token) => (token.kind === 'string' ? comparableString(token) : token.text)).join(' ');
}

function comparableString(token: Token): string {
  try {
    return `"${readLiteral('bytes', token)}"`;
  } catch {
    // An option that no import defines is not checked, so it may have an invalid escape sequence.
    return token.text;
  }
}
