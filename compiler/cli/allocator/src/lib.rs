//! The memory allocator of the `evc` command.
//!
//! Compiling and searching allocate many small values. This is a package of its own because cargo
//! optimises this one and not the command, whose parts are only called now and then.

/// The allocator of every program that links this package.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
