/** Recognizes the operating system's network errors. Not API. */
@NullMarked
package io.paceline.net;

import org.jspecify.annotations.NullMarked;
