package io.paceline.consul.client;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/**
 * Reads a streamed response from a Consul server. It may block.
 *
 * @param <T> the result
 */
@FunctionalInterface
public interface ResponseReader<T> {
  /**
   * Reads one response, regardless of its status.
   *
   * @param headers the headers, keyed by case-insensitive name, without the hop-by-hop headers and
   *     those for the body's length and encoding
   * @param body the decompressed body. It is valid until this method returns, and the caller closes
   *     it
   */
  T read(int status, Map<String, String> headers, InputStream body) throws IOException;
}
