package io.paceline.catalog.registry;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a check needs of an HTTP/1 response (RFC 9112 sections 4 and 5).
 *
 * @param location the header's value; empty if there is none
 */
record HttpResponseHead(int status, String location) {
  private static final int BYTES_MAX = 64 << 10;
  private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.\\d (\\d{3})\\b");
  private static final String LOCATION = "location:";
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

  /** Reads the head of the final response; interim ones (1xx) are skipped. */
  static HttpResponseHead read(InputStream in) throws IOException {
    Lines lines = new Lines(in);
    while (true) {
      Matcher statusLine = STATUS_LINE.matcher(lines.next());
      if (!statusLine.lookingAt()) {
        throw new IOException("the server sent no HTTP response");
      }
      String location = "";
      for (String line = lines.next(); !line.isEmpty(); line = lines.next()) {
        if (line.regionMatches(true, 0, LOCATION, 0, LOCATION.length())) {
          location = line.substring(LOCATION.length()).strip();
        }
      }
      int status = Integer.parseInt(statusLine.group(1));
      if (status >= 200) {
        return new HttpResponseHead(status, location);
      }
    }
  }

  boolean isRedirect() {
    return REDIRECTS.contains(status) && !location.isEmpty();
  }

  private static final class Lines {
    private final InputStream in;
    private int bytes;

    Lines(InputStream in) {
      this.in = in;
    }

    /** Empty at the end of the input. */
    String next() throws IOException {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      for (int b = in.read(); b >= 0 && b != '\n'; b = in.read()) {
        if (++bytes > BYTES_MAX) {
          throw new IOException("the response's headers exceed " + BYTES_MAX + " bytes");
        }
        line.write(b);
      }
      return line.toString(StandardCharsets.UTF_8).strip();
    }
  }
}
