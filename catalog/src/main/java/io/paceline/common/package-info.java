/** The exceptions that several of Paceline's modules throw at startup. */
@NullMarked
package io.paceline.common;

import org.jspecify.annotations.NullMarked;
