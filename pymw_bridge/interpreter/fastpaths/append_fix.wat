;; Corrects CPython 3.14's instruction for `text += more` on a local variable.
;;
;; If memory runs out, `PyUnicode_Append` sets the variable to a null pointer. The instruction tests
;; for an empty stack reference instead, which is 1, so it would continue and later crash.

(func $append_to_local (param $variable i32) (param $more i32)
  (call $PyUnicode_Append (local.get $variable) (local.get $more))
  (if (i32.eqz (i32.load (local.get $variable)))
    (then (i32.store (local.get $variable) (i32.const 1)))))
