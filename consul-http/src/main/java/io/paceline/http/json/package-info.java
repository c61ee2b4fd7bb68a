/** JSON in requests and responses. */
@NullMarked
package io.paceline.http.json;

import org.jspecify.annotations.NullMarked;
