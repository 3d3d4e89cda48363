;; Decoder of one raw snappy block. Source: format_description.txt of Google's snappy.
;; snappy-block-decoder.ts has the compiled module. Its spec fails, and prints the new module, when this file changes.
(module
  (import "host" "memory" (memory 1))

  ;; Decompresses the block from $in to $inEnd to the address $start. Returns 1 if the block is valid and its content
  ;; ends exactly at $outEnd, and otherwise 0. The caller has read the block's leading varint, which is only skipped here.
  ;; Reads up to 16 bytes past $inEnd, and writes up to 16 bytes past $outEnd.
  (func (export "decompress") (param $in i32) (param $inEnd i32) (param $start i32) (param $outEnd i32) (result i32)
    (local $out i32) (local $tag i32) (local $length i32) (local $offset i32) (local $copyEnd i32)
    (local.set $out (local.get $start))
    (loop $varint
      (local.set $tag (i32.load8_u (local.get $in)))
      (local.set $in (i32.add (local.get $in) (i32.const 1)))
      (br_if $varint (i32.ge_u (local.get $tag) (i32.const 128))))
    (block $corrupt
      (loop $element
        (if (i32.ge_u (local.get $in) (local.get $inEnd))
          (then
            ;; The offset of a truncated copy has taken $in past the end.
            (return (i32.and (i32.eq (local.get $in) (local.get $inEnd)) (i32.eq (local.get $out) (local.get $outEnd))))))
        (local.set $tag (i32.load8_u (local.get $in)))
        (local.set $in (i32.add (local.get $in) (i32.const 1)))
        (local.set $length (i32.shr_u (local.get $tag) (i32.const 2)))

        ;; A literal. $length is one less than its length until it is checked, so that it cannot overflow.
        (if (i32.eqz (i32.and (local.get $tag) (i32.const 3)))
          (then
            ;; 60 to 63 mean that the next one to four bytes hold the value.
            (if (i32.ge_u (local.get $length) (i32.const 60))
              (then
                (i32.and
                  (i32.load (local.get $in))
                  (i32.shr_u (i32.const -1) (i32.shl (i32.sub (i32.const 63) (local.get $length)) (i32.const 3))))
                (local.set $in (i32.add (local.get $in) (i32.sub (local.get $length) (i32.const 59))))
                (local.set $length)
                (br_if $corrupt (i32.gt_u (local.get $in) (local.get $inEnd)))))
            (br_if $corrupt (i32.ge_u (local.get $length) (i32.sub (local.get $inEnd) (local.get $in))))
            (br_if $corrupt (i32.ge_u (local.get $length) (i32.sub (local.get $outEnd) (local.get $out))))
            (local.set $length (i32.add (local.get $length) (i32.const 1)))
            (if (i32.le_u (local.get $length) (i32.const 16))
              (then
                (i64.store (local.get $out) (i64.load (local.get $in)))
                (i64.store offset=8 (local.get $out) (i64.load offset=8 (local.get $in))))
              (else (memory.copy (local.get $out) (local.get $in) (local.get $length))))
            (local.set $in (i32.add (local.get $in) (local.get $length)))
            (local.set $out (i32.add (local.get $out) (local.get $length)))
            (br $element)))

        ;; A copy. The types 1, 2 and 3 have an offset of 11, 16 and 32 bits.
        (if (i32.eq (i32.and (local.get $tag) (i32.const 3)) (i32.const 1))
          (then
            (local.set $length (i32.add (i32.and (local.get $length) (i32.const 7)) (i32.const 4)))
            (local.set $offset
              (i32.or (i32.shl (i32.shr_u (local.get $tag) (i32.const 5)) (i32.const 8)) (i32.load8_u (local.get $in))))
            (local.set $in (i32.add (local.get $in) (i32.const 1))))
          (else
            (local.set $length (i32.add (local.get $length) (i32.const 1)))
            (if (i32.and (local.get $tag) (i32.const 1))
              (then
                (local.set $offset (i32.load (local.get $in)))
                (local.set $in (i32.add (local.get $in) (i32.const 4))))
              (else
                (local.set $offset (i32.load16_u (local.get $in)))
                (local.set $in (i32.add (local.get $in) (i32.const 2)))))))
        ;; Subtracting 1 turns the invalid offset 0 into the largest number.
        (br_if $corrupt
          (i32.ge_u (i32.sub (local.get $offset) (i32.const 1)) (i32.sub (local.get $out) (local.get $start))))
        (br_if $corrupt (i32.gt_u (local.get $length) (i32.sub (local.get $outEnd) (local.get $out))))
        (local.set $copyEnd (i32.add (local.get $out) (local.get $length)))
        ;; A copy may overlap its own output, so one load reads no more than $offset bytes.
        (if (i32.ge_u (local.get $offset) (i32.const 8))
          (then
            (loop $words
              (i64.store (local.get $out) (i64.load (i32.sub (local.get $out) (local.get $offset))))
              (i64.store offset=8 (local.get $out) (i64.load offset=8 (i32.sub (local.get $out) (local.get $offset))))
              (local.set $out (i32.add (local.get $out) (i32.const 16)))
              (br_if $words (i32.lt_u (local.get $out) (local.get $copyEnd)))))
          (else
            (loop $bytes
              (i32.store8 (local.get $out) (i32.load8_u (i32.sub (local.get $out) (local.get $offset))))
              (local.set $out (i32.add (local.get $out) (i32.const 1)))
              (br_if $bytes (i32.lt_u (local.get $out) (local.get $copyEnd))))))
        (local.set $out (local.get $copyEnd))
        (br $element)))
    (i32.const 0)))
