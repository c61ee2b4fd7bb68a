/** Code that the adapters of client libraries share. Not API. */
@NullMarked
package io.paceline.catalog.adapter;

import org.jspecify.annotations.NullMarked;
