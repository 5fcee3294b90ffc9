;; Fast paths for looking up a position in a dict, as maze distances and `Counter`s do all the time.
;; A key that is missing, or whose comparison could run Python code, goes to the original function.
;;
;; Byte offsets, in addition to those in `comparisons.wat`:
;;
;; - A tuple has its hash at 12, or -1 if it has not been hashed yet.
;; - A type has its flags at 84 and its mapping methods at 56. The second of those is `[]`.
;; - A dict has its keys object at 24. That has the log2 of its number of slots at 4, the log2 of
;;   their size in bytes at 5, its kind at 6 (0 unless all keys are strings) and the slots at 20. A
;;   slot holds the number of an entry. The entries follow, as a hash, a key and a value.

;; Return the hash if it takes no calculation, and otherwise -1.
(func $known_hash (param $value i32) (result i32)
  (if (i32.eq (i32.load offset=4 (local.get $value)) (global.get $PyTuple_Type))
    (then (return (i32.load offset=12 (local.get $value)))))
  (if (i32.eq (i32.load offset=4 (local.get $value)) (global.get $PyLong_Type))
    (then
      (if (i32.lt_u (i32.load offset=8 (local.get $value)) (i32.const 16))
        (then (return (call $small_value (local.get $value)))))))
  (i32.const -1))

(func $PyObject_Hash (param $value i32) (result i32)
  (local $hash i32)
  (if (i32.ne (local.tee $hash (call $known_hash (local.get $value))) (i32.const -1))
    (then (return (local.get $hash))))
  (call $plain:PyObject_Hash (local.get $value)))

;; Return a new reference to the key's value, or 0 if the original function must decide.
(func $find (param $dict i32) (param $key i32) (result i32)
  (local $keys i32) (local $bits i32) (local $hash i32) (local $slot i32) (local $perturb i32)
  (local $entry i32) (local $found i32)
  (block $unknown
    (local.set $keys (i32.load offset=24 (local.get $dict)))
    (local.set $bits (i32.load8_u offset=4 (local.get $keys)))
    (br_if $unknown (i32.load8_u offset=6 (local.get $keys)))
    (br_if $unknown (i32.gt_u (local.get $bits) (i32.const 15)))
    (br_if $unknown (i32.eq (i32.const -1) (local.tee $hash (call $known_hash (local.get $key)))))
    (local.set $perturb (local.tee $slot (local.get $hash)))
    (loop $probe
      (local.set $slot (i32.and (local.get $slot)
        (i32.sub (i32.shl (i32.const 1) (local.get $bits)) (i32.const 1))))
      (local.set $entry
        (if (result i32) (i32.le_u (local.get $bits) (i32.const 7))
          (then (i32.load8_s offset=20 (i32.add (local.get $keys) (local.get $slot))))
          (else (i32.load16_s offset=20
            (i32.add (local.get $keys) (i32.shl (local.get $slot) (i32.const 1)))))))
      (br_if $unknown (i32.lt_s (local.get $entry) (i32.const 0)))
      (local.set $entry (i32.add (i32.mul (local.get $entry) (i32.const 12))
        (i32.add (local.get $keys)
          (i32.shl (i32.const 1) (i32.load8_u offset=5 (local.get $keys))))))
      (if (i32.ne (i32.load offset=20 (local.get $entry)) (local.get $hash))
        (then
          (local.set $perturb (i32.shr_u (local.get $perturb) (i32.const 5)))
          (local.set $slot (i32.add (i32.mul (local.get $slot) (i32.const 5))
            (i32.add (local.get $perturb) (i32.const 1))))
          (br $probe))))
    (if (i32.ne (local.tee $found (i32.load offset=24 (local.get $entry))) (local.get $key))
      (then (br_if $unknown
        (i32.ne (call $relation (local.get $found) (local.get $key)) (i32.const 2)))))
    (local.set $found (i32.load offset=28 (local.get $entry)))
    (if (i32.lt_s (i32.load (local.get $found)) (i32.const 0x40000000))  ;; not immortal
      (then (i32.store (local.get $found) (i32.add (i32.load (local.get $found)) (i32.const 1)))))
    (return (local.get $found)))
  (i32.const 0))

(func $is_dict (param $value i32) (result i32)
  (i32.and (i32.load offset=84 (i32.load offset=4 (local.get $value))) (i32.const 0x20000000)))

(func $subscript_of (param $type i32) (result i32)
  (i32.load offset=4 (i32.load offset=56 (local.get $type))))

(func $PyObject_GetItem (param $container i32) (param $key i32) (result i32)
  (local $value i32)
  (block $other
    (br_if $other (i32.or (i32.eqz (local.get $container)) (i32.eqz (local.get $key))))
    (br_if $other (i32.eqz (call $is_dict (local.get $container))))
    (br_if $other (i32.ne (call $subscript_of (i32.load offset=4 (local.get $container)))
                          (call $subscript_of (global.get $PyDict_Type))))
    (if (local.tee $value (call $find (local.get $container) (local.get $key)))
      (then (return (local.get $value)))))
  (call $plain:PyObject_GetItem (local.get $container) (local.get $key)))

(func $PyDict_GetItemRef (param $dict i32) (param $key i32) (param $result i32) (result i32)
  (local $value i32)
  (if (call $is_dict (local.get $dict))
    (then
      (if (local.tee $value (call $find (local.get $dict) (local.get $key)))
        (then
          (i32.store (local.get $result) (local.get $value))
          (return (i32.const 1))))))
  (call $plain:PyDict_GetItemRef (local.get $dict) (local.get $key) (local.get $result)))
