package io.paceline.http.server;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;

/**
 * Headers of a request, at most {@link HttpLimits#HEADERS_MAX}: the codec bounds their bytes only,
 * and 3,000 headers of five bytes take half a megabyte.
 */
final class BoundedHeaders extends DefaultHttpHeaders {
  static final HttpHeadersFactory FACTORY =
      new HttpHeadersFactory() {
        @Override
        public HttpHeaders newHeaders() {
          return new BoundedHeaders();
        }

        @Override
        public HttpHeaders newEmptyHeaders() {
          return new BoundedHeaders();
        }
      };

  private BoundedHeaders() {}

  /** The codec calls this for each header. */
  @Override
  public HttpHeaders add(CharSequence name, Object value) {
    if (size() >= HttpLimits.HEADERS_MAX) {
      throw new TooLongHttpHeaderException("more than " + HttpLimits.HEADERS_MAX + " headers");
    }
    return super.add(name, value);
  }
}
