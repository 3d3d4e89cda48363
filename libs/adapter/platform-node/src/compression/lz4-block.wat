;; Decoder of one LZ4 block. Source: the LZ4 block format description, version 1.6.
;; lz4-block-decoder.ts has the compiled module. Its spec fails, and prints the new module, when this file changes.
(module
  (import "host" "memory" (memory 1))

  ;; Decompresses the bytes from $in to $inEnd to the address $out, and returns the address after the last byte of
  ;; content. Returns -1 if the block is corrupt, if its content would pass $outEnd, or if a match begins before $history.
  ;; Reads up to 16 bytes past $inEnd, and writes up to 16 bytes past $outEnd.
  (func (export "decompress")
    (param $in i32) (param $inEnd i32) (param $history i32) (param $out i32) (param $outEnd i32) (result i32)
    (local $token i32) (local $length i32) (local $byte i32) (local $offset i32) (local $matchEnd i32)
    (block $corrupt
      (loop $sequence
        (br_if $corrupt (i32.ge_u (local.get $in) (local.get $inEnd)))
        (local.set $token (i32.load8_u (local.get $in)))
        (local.set $in (i32.add (local.get $in) (i32.const 1)))

        ;; The literals. A length cannot overflow, because a block has at most 4 MiB, and each byte adds at most 255.
        (local.set $length (i32.shr_u (local.get $token) (i32.const 4)))
        (if (i32.eq (local.get $length) (i32.const 15))
          (then
            (loop $more
              (br_if $corrupt (i32.ge_u (local.get $in) (local.get $inEnd)))
              (local.set $byte (i32.load8_u (local.get $in)))
              (local.set $in (i32.add (local.get $in) (i32.const 1)))
              (local.set $length (i32.add (local.get $length) (local.get $byte)))
              (br_if $more (i32.eq (local.get $byte) (i32.const 255))))))
        (br_if $corrupt (i32.gt_u (local.get $length) (i32.sub (local.get $inEnd) (local.get $in))))
        (br_if $corrupt (i32.gt_u (local.get $length) (i32.sub (local.get $outEnd) (local.get $out))))
        (if (i32.le_u (local.get $length) (i32.const 16))
          (then
            (i64.store (local.get $out) (i64.load (local.get $in)))
            (i64.store offset=8 (local.get $out) (i64.load offset=8 (local.get $in))))
          (else (memory.copy (local.get $out) (local.get $in) (local.get $length))))
        (local.set $in (i32.add (local.get $in) (local.get $length)))
        (local.set $out (i32.add (local.get $out) (local.get $length)))
        (if (i32.eq (local.get $in) (local.get $inEnd)) (then (return (local.get $out))))

        ;; The match. Subtracting 1 turns the invalid offset 0 into the largest number.
        (local.set $offset (i32.load16_u (local.get $in)))
        (local.set $in (i32.add (local.get $in) (i32.const 2)))
        (br_if $corrupt
          (i32.ge_u (i32.sub (local.get $offset) (i32.const 1)) (i32.sub (local.get $out) (local.get $history))))
        (local.set $length (i32.add (i32.and (local.get $token) (i32.const 15)) (i32.const 4)))
        (if (i32.eq (local.get $length) (i32.const 19))
          (then
            (loop $more
              (br_if $corrupt (i32.ge_u (local.get $in) (local.get $inEnd)))
              (local.set $byte (i32.load8_u (local.get $in)))
              (local.set $in (i32.add (local.get $in) (i32.const 1)))
              (local.set $length (i32.add (local.get $length) (local.get $byte)))
              (br_if $more (i32.eq (local.get $byte) (i32.const 255))))))
        (br_if $corrupt (i32.gt_u (local.get $length) (i32.sub (local.get $outEnd) (local.get $out))))
        (local.set $matchEnd (i32.add (local.get $out) (local.get $length)))
        ;; A match may overlap its own output, so one step copies no more than $offset bytes.
        (if (i32.ge_u (local.get $offset) (i32.const 8))
          (then
            (loop $words
              (i64.store (local.get $out) (i64.load (i32.sub (local.get $out) (local.get $offset))))
              (local.set $out (i32.add (local.get $out) (i32.const 8)))
              (br_if $words (i32.lt_u (local.get $out) (local.get $matchEnd)))))
          (else
            (loop $bytes
              (i32.store8 (local.get $out) (i32.load8_u (i32.sub (local.get $out) (local.get $offset))))
              (local.set $out (i32.add (local.get $out) (i32.const 1)))
              (br_if $bytes (i32.lt_u (local.get $out) (local.get $matchEnd))))))
        (local.set $out (local.get $matchEnd))
        (br $sequence)))
    (i32.const -1)))
