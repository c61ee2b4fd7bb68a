/** Shared code for the client library adapters. Not API. */
@NullMarked
package io.paceline.catalog.internal.adapter;

import org.jspecify.annotations.NullMarked;
