/** Compiles regular expressions received over the network, subject to a cost limit. */
@NullMarked
package io.paceline.http.internal.regex;

import org.jspecify.annotations.NullMarked;
