/** Sends one attempt of a call with the JDK's client. The Spring adapter uses it too. Not API. */
@NullMarked
package io.paceline.httpclient.attempt;

import org.jspecify.annotations.NullMarked;
