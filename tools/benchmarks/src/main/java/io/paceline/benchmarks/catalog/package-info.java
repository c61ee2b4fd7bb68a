/** Benchmarks for in-memory catalog operations: lookups, picks, updates, digests and encoding. */
@NullMarked
package io.paceline.benchmarks.catalog;

import org.jspecify.annotations.NullMarked;
