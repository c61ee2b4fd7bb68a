/** Delivers the changes of a catalog to its listeners. Not API. */
@NullMarked
package io.paceline.catalog.watch;

import org.jspecify.annotations.NullMarked;
