/** Reads of the catalog: {@code /v1/catalog/}, and those that Paceline adds. */
@NullMarked
package io.paceline.http.catalog;

import org.jspecify.annotations.NullMarked;
