/** TLS keys and trust from PEM files that may be replaced while the process runs. Not API. */
@NullMarked
package io.paceline.common.tls;

import org.jspecify.annotations.NullMarked;
