;; Fast paths for comparing small numbers and tuples of small numbers, such as positions. They avoid
;; the indirect calls that CPython makes for each comparison. All other cases fall back to the
;; original functions.
;;
;; Each function replaces the CPython function of the same name, which remains available as
;; `$plain:NAME`.
;;
;; Byte offsets in the objects of 32-bit CPython 3.14:
;;
;; - Every object has its type at 4.
;; - An int has a tag at 8 and its first digit at 12. The tag holds the sign (0 positive, 1 zero, 2
;;   negative) and, from the fourth bit upwards, the number of digits.
;; - A float has its value at 8.
;; - A list has its length at 8 and the pointer to its items at 12.
;; - A tuple has its length at 8, and its items start at 16.

;; Return 1 (less), 2 (equal), 4 (greater), 8 (unordered, as with NaN), or 0 if the original
;; function must decide.
(func $relation (param $a i32) (param $b i32) (result i32)
  (local $x i32) (local $y i32) (local $left i32) (local $size i32)
  (local $v f64) (local $w f64)
  (local.set $x (local.get $a))
  (local.set $y (local.get $b))
  (block $unknown
    (if (i32.eq (i32.load offset=4 (local.get $a)) (global.get $PyTuple_Type))
      (then
        (br_if $unknown (i32.ne (i32.load offset=4 (local.get $b)) (global.get $PyTuple_Type)))
        (local.set $left (i32.load offset=8 (local.get $a)))
        (br_if $unknown (i32.eqz (local.get $left)))
        (br_if $unknown (i32.ne (local.get $left) (i32.load offset=8 (local.get $b))))
        (local.set $x (i32.load offset=16 (local.get $a)))
        (local.set $y (i32.load offset=16 (local.get $b)))))
    (loop $next
      (block $equal
        (if (local.get $left)  ;; A tuple item is equal to itself, even NaN.
          (then (br_if $equal (i32.eq (local.get $x) (local.get $y)))))
        (if (i32.eq (i32.load offset=4 (local.get $x)) (global.get $PyLong_Type))
          (then
            (local.set $size (i32.load offset=8 (local.get $x)))
            (br_if $unknown (i32.ge_u (local.get $size) (i32.const 16)))
            (local.set $v (f64.convert_i32_s (i32.mul
              (i32.load offset=12 (local.get $x))
              (i32.sub (i32.const 1) (i32.and (local.get $size) (i32.const 3)))))))
          (else
            (br_if $unknown
              (i32.ne (i32.load offset=4 (local.get $x)) (global.get $PyFloat_Type)))
            (local.set $v (f64.load offset=8 (local.get $x)))))
        (if (i32.eq (i32.load offset=4 (local.get $y)) (global.get $PyLong_Type))
          (then
            (local.set $size (i32.load offset=8 (local.get $y)))
            (br_if $unknown (i32.ge_u (local.get $size) (i32.const 16)))
            (local.set $w (f64.convert_i32_s (i32.mul
              (i32.load offset=12 (local.get $y))
              (i32.sub (i32.const 1) (i32.and (local.get $size) (i32.const 3)))))))
          (else
            (br_if $unknown
              (i32.ne (i32.load offset=4 (local.get $y)) (global.get $PyFloat_Type)))
            (local.set $w (f64.load offset=8 (local.get $y)))))
        (br_if $equal (f64.eq (local.get $v) (local.get $w)))
        (return (select
          (i32.const 1)
          (select (i32.const 4) (i32.const 8) (f64.gt (local.get $v) (local.get $w)))
          (f64.lt (local.get $v) (local.get $w)))))
      (if (i32.gt_s (local.get $left) (i32.const 1))
        (then
          (local.set $left (i32.sub (local.get $left) (i32.const 1)))
          (local.set $a (i32.add (local.get $a) (i32.const 4)))
          (local.set $b (i32.add (local.get $b) (i32.const 4)))
          (local.set $x (i32.load offset=16 (local.get $a)))
          (local.set $y (i32.load offset=16 (local.get $b)))
          (br $next))))
    (return (i32.const 2)))
  (i32.const 0))

;; Return the mask of relations that satisfy an operator. The constant has four bits for each of <
;; <= == != > >=, starting with the lowest bits.
(func $asked (param $operator i32) (result i32)
  (i32.shr_u (i32.const 0x64d231) (i32.shl (local.get $operator) (i32.const 2))))

(func $PyObject_RichCompare (param $a i32) (param $b i32) (param $operator i32) (result i32)
  (local $relation i32)
  (if (i32.and (i32.ne (local.get $a) (i32.const 0)) (i32.ne (local.get $b) (i32.const 0)))
    (then (local.set $relation (call $relation (local.get $a) (local.get $b)))))
  (if (i32.eqz (local.get $relation))
    (then
      (return (call $plain:PyObject_RichCompare
        (local.get $a) (local.get $b) (local.get $operator)))))
  (select (global.get $_Py_TrueStruct) (global.get $_Py_FalseStruct)
    (i32.and (local.get $relation) (call $asked (local.get $operator)))))

(func $PyObject_RichCompareBool (param $a i32) (param $b i32) (param $operator i32) (result i32)
  (local $relation i32)
  (if (i32.ne (local.get $a) (local.get $b))  ;; Here an object equals itself, even NaN.
    (then (local.set $relation (call $relation (local.get $a) (local.get $b)))))
  (if (i32.eqz (local.get $relation))
    (then
      (return (call $plain:PyObject_RichCompareBool
        (local.get $a) (local.get $b) (local.get $operator)))))
  (i32.ne (i32.const 0)
    (i32.and (local.get $relation) (call $asked (local.get $operator)))))

;; If `$value` is a tuple that starts with a whole number from 0 to 255, return that number.
;; Otherwise return -1.
(func $first_coordinate (param $value i32) (result i32)
  (local $x i32) (local $whole i32) (local $v f64)
  (block $other
    (br_if $other (i32.ne (i32.load offset=4 (local.get $value)) (global.get $PyTuple_Type)))
    (br_if $other (i32.eqz (i32.load offset=8 (local.get $value))))
    (local.set $x (i32.load offset=16 (local.get $value)))
    (if (i32.eq (i32.load offset=4 (local.get $x)) (global.get $PyFloat_Type))
      (then
        (local.set $v (f64.load offset=8 (local.get $x)))
        (local.set $whole (i32.trunc_sat_f64_s (local.get $v)))
        (br_if $other (f64.ne (local.get $v) (f64.convert_i32_s (local.get $whole)))))
      (else
        (br_if $other (i32.ne (i32.load offset=4 (local.get $x)) (global.get $PyLong_Type)))
        (br_if $other (i32.ge_u (i32.load offset=8 (local.get $x)) (i32.const 16)))
        (local.set $whole (call $small_value (local.get $x)))))
    (br_if $other (i32.ge_u (local.get $whole) (i32.const 256)))
    (return (local.get $whole)))
  (i32.const -1))

(func $small_value (param $int i32) (result i32)
  (i32.mul
    (i32.load offset=12 (local.get $int))
    (i32.sub (i32.const 1) (i32.and (i32.load offset=8 (local.get $int)) (i32.const 3)))))

;; CPython keeps the ints from 0 to 255 in an array, 16 bytes apart. Most positions in a list can
;; therefore be skipped by the address of their first item.
(func $PySequence_Contains (param $sequence i32) (param $wanted i32) (result i32)
  (local $at i32) (local $end i32) (local $item i32) (local $relation i32)
  (local $zero i32) (local $span i32) (local $same i32) (local $x i32)
  (block $unknown
    (br_if $unknown (i32.ne (i32.load offset=4 (local.get $sequence)) (global.get $PyList_Type)))
    (local.set $at (i32.load offset=12 (local.get $sequence)))
    (local.set $end (i32.add (local.get $at)
      (i32.shl (i32.load offset=8 (local.get $sequence)) (i32.const 2))))
    (local.set $same (i32.shl (call $first_coordinate (local.get $wanted)) (i32.const 4)))
    (if (i32.ge_s (local.get $same) (i32.const 0))
      (then
        (local.set $zero (call $PyLong_FromLong (i32.const 0)))
        (local.set $span (i32.const 4096))))
    (loop $next
      (if (i32.eq (local.get $at) (local.get $end)) (then (return (i32.const 0))))
      (local.set $item (i32.load (local.get $at)))
      (local.set $at (i32.add (local.get $at) (i32.const 4)))
      (block $compare
        (br_if $compare (i32.ne (i32.load offset=4 (local.get $item)) (global.get $PyTuple_Type)))
        (br_if $compare (i32.eqz (i32.load offset=8 (local.get $item))))
        (local.set $x (i32.sub (i32.load offset=16 (local.get $item)) (local.get $zero)))
        (br_if $compare (i32.ge_u (local.get $x) (local.get $span)))
        (br_if $next (i32.ne (local.get $x) (local.get $same))))
      (if (i32.eq (local.get $item) (local.get $wanted)) (then (return (i32.const 1))))
      (local.set $relation (call $relation (local.get $item) (local.get $wanted)))
      (br_if $unknown (i32.eqz (local.get $relation)))
      (br_if $next (i32.ne (local.get $relation) (i32.const 2))))
    (return (i32.const 1)))
  (call $plain:PySequence_Contains (local.get $sequence) (local.get $wanted)))
