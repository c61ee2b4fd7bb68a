package io.paceline.consul;

import java.io.IOException;

/** A response exceeded the size limit. */
final class BodyTooLargeException extends IOException {
  private static final long serialVersionUID = 1L;

  BodyTooLargeException(long bytesMax) {
    super("the response has more than " + bytesMax + " bytes");
  }
}
