/** Reads files with keys and tokens. It rejects those that other users may read. */
@NullMarked
package io.paceline.sidecar.secrets;

import org.jspecify.annotations.NullMarked;
