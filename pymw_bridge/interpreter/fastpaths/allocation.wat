;; Reuses small blocks of memory without calling the C library. This build of CPython has no
;; allocator of its own for small objects, so it would call `malloc` and `free` for most of them.
;;
;; `malloc` rounds a request, plus a header of 4 bytes, up to a multiple of 16. The header holds that
;; size and three flag bits. For each size up to 1024, `$scratch + size` holds the first free block
;; and the total size of the free blocks. A free block starts with the address of the next one.
;;
;; `tracemalloc` must see every request. While it is active, the context pointer of CPython's object
;; allocator, at offset 884 in `_PyRuntime`, is not null.

;; Return a free block of at least `$bytes` bytes, or 0 if there is none.
(func $take_block (param $bytes i32) (result i32)
  (local $size i32) (local $list i32) (local $block i32)
  (if (i32.or (i32.gt_u (local.get $bytes) (i32.const 1020))
              (i32.load offset=884 (global.get $_PyRuntime)))
    (then (return (i32.const 0))))
  (local.set $size (i32.and (i32.add (local.get $bytes) (i32.const 19)) (i32.const -16)))
  (local.set $list (i32.add (global.get $scratch) (local.get $size)))
  (if (local.tee $block (i32.load (local.get $list)))
    (then
      (i32.store (local.get $list) (i32.load (local.get $block)))
      (i32.store offset=4 (local.get $list)
        (i32.sub (i32.load offset=4 (local.get $list)) (local.get $size)))))
  (local.get $block))

;; Add a block to its list and return 1, or return 0 if the C library must free it. A list holds at
;; most 8 kB, so that it cannot keep memory from a program that needs it for other sizes.
(func $keep_block (param $block i32) (result i32)
  (local $size i32) (local $list i32) (local $total i32)
  (if (i32.eqz (local.get $block)) (then (return (i32.const 0))))
  (local.set $size (i32.and (i32.load (i32.sub (local.get $block) (i32.const 4))) (i32.const -8)))
  (if (i32.or (i32.gt_u (local.get $size) (i32.const 1024))
              (i32.load offset=884 (global.get $_PyRuntime)))
    (then (return (i32.const 0))))
  (local.set $list (i32.add (global.get $scratch) (local.get $size)))
  (local.set $total (i32.add (i32.load offset=4 (local.get $list)) (local.get $size)))
  (if (i32.gt_u (local.get $total) (i32.const 8192)) (then (return (i32.const 0))))
  (i32.store (local.get $block) (i32.load (local.get $list)))
  (i32.store (local.get $list) (local.get $block))
  (i32.store offset=4 (local.get $list) (local.get $total))
  (i32.const 1))

(func $PyObject_Malloc (param $bytes i32) (result i32)
  (local $block i32)
  (if (local.tee $block (call $take_block (local.get $bytes))) (then (return (local.get $block))))
  (call $plain:PyObject_Malloc (local.get $bytes)))

(func $PyMem_Malloc (param $bytes i32) (result i32)
  (local $block i32)
  (if (local.tee $block (call $take_block (local.get $bytes))) (then (return (local.get $block))))
  (call $plain:PyMem_Malloc (local.get $bytes)))

;; A list grows in this way, mostly into a block that another list has just freed.
(func $PyMem_Realloc (param $block i32) (param $bytes i32) (result i32)
  (local $usable i32) (local $larger i32)
  (if (i32.eqz (local.get $block)) (then (return (call $PyMem_Malloc (local.get $bytes)))))
  (local.set $usable (i32.sub
    (i32.and (i32.load (i32.sub (local.get $block) (i32.const 4))) (i32.const -8)) (i32.const 4)))
  (if (i32.gt_u (local.get $bytes) (local.get $usable))
    (then
      (if (local.tee $larger (call $take_block (local.get $bytes)))
        (then
          (memory.copy (local.get $larger) (local.get $block) (local.get $usable))
          (call $PyMem_Free (local.get $block))
          (return (local.get $larger))))))
  (call $plain:PyMem_Realloc (local.get $block) (local.get $bytes)))

;; A list of known length allocates its items in this way.
(func $PyMem_Calloc (param $count i32) (param $size i32) (result i32)
  (local $bytes i32) (local $block i32)
  (local.set $bytes (i32.mul (local.get $count) (local.get $size)))
  (if (i32.lt_u (i32.or (local.get $count) (local.get $size)) (i32.const 1024))
    (then
      (if (local.tee $block (call $take_block (local.get $bytes)))
        (then
          (memory.fill (local.get $block) (i32.const 0) (local.get $bytes))
          (return (local.get $block))))))
  (call $plain:PyMem_Calloc (local.get $count) (local.get $size)))

(func $PyObject_Free (param $block i32)
  (if (i32.eqz (call $keep_block (local.get $block)))
    (then (call $plain:PyObject_Free (local.get $block)))))

(func $PyMem_Free (param $block i32)
  (if (i32.eqz (call $keep_block (local.get $block)))
    (then (call $plain:PyMem_Free (local.get $block)))))
