import { isJson, jsonTokens } from '@milena/model/json-tokens';
import { printableLines } from '@milena/model/untrusted-text';
import { useMemo, useState, type ReactNode } from 'react';
import { ToggleButton, ToggleButtonGroup } from 'react-aria-components';
import { decodeText, hexDump, isPrintable } from '../format/bytes';
import { formatBytes } from '../format/numbers';
import { Button } from './button';
import './bytes-view.css';
import { download } from './download';
import { CopyButton } from './grpcurl';

/** Laying out megabytes of text would block the tab for seconds. */
const SHOWN_CHARACTERS_MAX = 100_000;
const SHOWN_TOKENS_MAX = 5_000;
const SHOWN_HEX_BYTES_MAX = 16_384;

type Format = 'Decoded' | 'JSON' | 'Text' | 'Hex';

interface BytesViewProps {
  /** The heading, e.g. `Value`. */
  readonly label: string;
  /** Undefined is shown as null, which differs from empty. */
  readonly bytes: Uint8Array | undefined;
  /** The JSON that the bytes decode to, which is shown first. */
  readonly decoded?: string | undefined;
}

/** Untrusted bytes as JSON, text or hex, whichever fits best until the user chooses. Long data is cut off. */
export function BytesView({ label, bytes, decoded }: BytesViewProps): ReactNode {
  if (bytes !== undefined && (bytes.length > 0 || decoded !== undefined))
    return <Content label={label} bytes={bytes} decoded={decoded} />;
  return (
    <div className="row">
      <h3>{label}</h3>
      <span className="muted">{bytes === undefined ? 'null' : 'empty (0 bytes)'}</span>
    </div>
  );
}

function Content({ label, bytes, decoded }: BytesViewProps & { readonly bytes: Uint8Array }): ReactNode {
  const [chosen, setChosen] = useState<Format>();
  const stored = useMemo(() => detect(bytes), [bytes]);
  const formats: readonly Format[] = decoded === undefined ? stored.formats : ['Decoded', ...stored.formats];
  const format = formats.find((each) => each === chosen) ?? formats[0] ?? 'Hex';
  const { text, isText } = format === 'Decoded' ? { text: decoded ?? '', isText: true } : stored;
  const save = (): void =>
    format === 'Decoded'
      ? download(`${label.toLowerCase()}.json`, [text])
      : download(`${label.toLowerCase()}.bin`, [bytes.slice()]);
  const { shown, isCut } = useMemo(() => render(format, bytes, text), [format, bytes, text]);
  return (
    <div className="bytes-view">
      <div className="row">
        <h3>{label}</h3>
        <span className="muted">{formatBytes(bytes.length)}</span>
        {isText && <CopyButton text={text} />}
        <Button variant="quiet" onPress={save}>
          Download
        </Button>
        <ToggleButtonGroup aria-label={`Format of ${label}`} selectedKeys={[format]} disallowEmptySelection>
          {formats.map((each) => (
            <ToggleButton key={each} id={each} onPress={() => setChosen(each)}>
              {each}
            </ToggleButton>
          ))}
        </ToggleButtonGroup>
      </div>
      <pre className={format === 'Hex' ? 'hex-dump' : undefined} role="group" aria-label={label} tabIndex={0}>
        {shown}
      </pre>
      {isCut && <p className="muted">Only the beginning is shown. Download the data to see all of it.</p>}
    </div>
  );
}

/** Returns the formats that can show the bytes, the best one first. */
function detect(bytes: Uint8Array): { text: string; isText: boolean; formats: readonly Format[] } {
  const text = decodeText(bytes);
  if (!isPrintable(text)) return { text, isText: false, formats: ['Hex', 'Text'] };
  return { text, isText: true, formats: isJson(text) ? ['JSON', 'Text', 'Hex'] : ['Text', 'Hex'] };
}

function render(format: Format, bytes: Uint8Array, text: string): { shown: ReactNode; isCut: boolean } {
  if (format === 'Hex')
    return { shown: hexDump(bytes.subarray(0, SHOWN_HEX_BYTES_MAX)), isCut: bytes.length > SHOWN_HEX_BYTES_MAX };
  if (format === 'Text')
    return { shown: printableLines(text.slice(0, SHOWN_CHARACTERS_MAX)), isCut: text.length > SHOWN_CHARACTERS_MAX };
  const shown: ReactNode[] = [];
  let left = SHOWN_CHARACTERS_MAX;
  for (const token of jsonTokens(text)) {
    const part = printableLines(token.text.slice(0, left));
    shown.push(
      token.kind === 'punctuation' ? (
        part
      ) : (
        <span key={shown.length} className={`json-${token.kind}`}>
          {part}
        </span>
      ),
    );
    left -= token.text.length;
    if (left < 0 || shown.length > SHOWN_TOKENS_MAX) return { shown, isCut: true };
  }
  return { shown, isCut: false };
}
