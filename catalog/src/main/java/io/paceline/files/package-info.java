/** Replaces small files atomically, and explains why a file cannot be used. Not API. */
@NullMarked
package io.paceline.files;

import org.jspecify.annotations.NullMarked;
