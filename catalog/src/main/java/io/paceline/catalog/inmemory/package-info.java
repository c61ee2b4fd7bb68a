/**
 * A standalone catalog that needs no cluster. Useful for unit tests and for exposing your own
 * services over DNS.
 */
@NullMarked
package io.paceline.catalog.inmemory;

import org.jspecify.annotations.NullMarked;
