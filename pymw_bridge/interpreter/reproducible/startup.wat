;; A shared library whose constructor runs before Python starts. It sets the hash seed, and registers
;; Python source code as the built-in module `encodings`.
;;
;; Offsets in the library's data: the module's definition (PyModuleDef) at 0, its slots at 64, three
;; strings from 96 on, and the source code at 160. `startup.py` fills in the words in capitals.

(module
  (@dylink.0 (mem-info (memory DATA_SIZE 2) (table 2 0)) (needed "libc.so" "libpython3.14.so"))
  (import "env" "memory" (memory 1))
  (import "env" "__indirect_function_table" (table 2 funcref))
  (import "env" "__memory_base" (global $data i32))
  (import "env" "__table_base" (global $functions i32))
  (import "env" "setenv" (func $setenv (param i32 i32 i32) (result i32)))
  (import "env" "PyImport_AppendInittab" (func $add_builtin (param i32 i32) (result i32)))
  (import "env" "PyModuleDef_Init" (func $finish_definition (param i32) (result i32)))
  (import "env" "PyModule_GetDict" (func $namespace (param i32) (result i32)))
  (import "env" "PyRun_String" (func $run (param i32 i32 i32 i32) (result i32)))

  (elem (global.get $functions) func $define $execute)
  (data (i32.add (global.get $data) (i32.const 96)) "PYTHONHASHSEED\00")
  (data (i32.add (global.get $data) (i32.const 112)) "0\00")
  (data (i32.add (global.get $data) (i32.const 128)) "encodings\00")
  (data (i32.add (global.get $data) (i32.const 160)) "SOURCE_CODE")

  (func $at (param $offset i32) (result i32) (i32.add (global.get $data) (local.get $offset)))

  (func $define (result i32)
    (i32.store offset=20 (global.get $data) (call $at (i32.const 128)))  ;; m_name
    (i32.store offset=36 (global.get $data) (call $at (i32.const 64)))  ;; m_slots
    (i32.store offset=64 (global.get $data) (i32.const 2))  ;; Py_mod_exec
    (i32.store offset=68 (global.get $data) (i32.add (global.get $functions) (i32.const 1)))
    (call $finish_definition (global.get $data)))

  (func $execute (param $module i32) (result i32)
    (local $names i32)
    (local.set $names (call $namespace (local.get $module)))
    (select (i32.const 0) (i32.const -1)
      (call $run (call $at (i32.const 160)) (i32.const 257)  ;; Py_file_input
        (local.get $names) (local.get $names))))

  (func (export "__wasm_call_ctors")
    (drop (call $setenv (call $at (i32.const 96)) (call $at (i32.const 112)) (i32.const 1)))
    (drop (call $add_builtin (call $at (i32.const 128)) (global.get $functions)))))
