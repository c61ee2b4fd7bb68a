/** The catalog read endpoints: {@code /v1/catalog/} and Paceline's extensions. */
@NullMarked
package io.paceline.http.internal.catalog;

import org.jspecify.annotations.NullMarked;
