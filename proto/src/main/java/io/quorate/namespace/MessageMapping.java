package io.quorate.namespace;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.namespace.KeyFields.Kind;
import io.quorate.proto.KeyValue;
import io.quorate.proto.LockInfo;
import io.quorate.proto.RegionError;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.WatchResponse;
import java.util.List;

/** Applies a {@link KeyMapping} to the messages between a client and a store. Immutable. */
@Internal
public record MessageMapping(KeyMapping keys) {
  private interface Conversion {
    Bytes apply(Kind kind, Bytes key);
  }

  /**
   * Returns the request with stored keys.
   *
   * @throws IllegalArgumentException if it writes a reserved key
   */
  public Request stored(Request request) {
    // The most frequent requests avoid reflection.
    return switch (request.getBodyCase()) {
      case GET ->
        request.toBuilder()
            .setGet(request.getGet().toBuilder()
                .setKey(stored(Kind.KEY, Bytes.of(request.getGet().getKey())).toByteString()))
            .build();
      case PUT ->
        request.toBuilder()
            .setPut(request.getPut().toBuilder()
                .setKey(stored(Kind.WRITTEN_KEY, Bytes.of(request.getPut().getKey()))
                    .toByteString()))
            .build();
      default -> {
        requireWritable(Bytes.of(request.getCommit().getAppend().getPrefix()));
        yield (Request) convert(request, this::stored);
      }
    };
  }

  private Bytes stored(Kind kind, Bytes key) {
    if (kind == Kind.WRITTEN_KEY) {
      requireWritable(key);
    }
    if (kind == Kind.END) {
      return keys.storedEnd(key);
    }
    return key.isEmpty() && kind != Kind.START ? key : keys.stored(key);
  }

  private void requireWritable(Bytes key) {
    if (keys.isReserved(key)) {
      throw new IllegalArgumentException(
          "quorate: keys that begin with nine bytes ff are reserved for namespaces");
    }
  }

  /**
   * Returns the response as the client sees it.
   *
   * @param mapped whether the mapping {@linkplain KeyMapping#appliesTo applies to} the region; an
   *     error may name others
   */
  public Response visible(Response response, boolean mapped) {
    if (response.hasRegionError()) {
      return response.toBuilder()
          .setRegionError(visible(response.getRegionError()))
          .build();
    }
    if (response.hasRefusal()) {
      response = response.toBuilder()
          .setRefusal(response.getRefusal().toBuilder()
              .setMessage(keys.visible(response.getRefusal().getMessage())))
          .build();
    }
    boolean unchanged = !mapped
        || switch (response.getBodyCase()) {
          case GET, PUT, RANGE, DELETE_RANGE, TXN -> keys.namespace() == NamespaceKeys.DEFAULT;
          default -> false;
        };
    return unchanged ? response : (Response) convert(response, this::visible);
  }

  /** Returns the response as the client sees it. Regions encode its events with visible keys. */
  public WatchResponse visible(WatchResponse response) {
    if (response.hasRefused()) {
      return response.toBuilder()
          .setRefused(response.getRefused().toBuilder()
              .setMessage(keys.visible(response.getRefused().getMessage())))
          .build();
    }
    return response.hasMoved()
        ? response.toBuilder().setMoved(visible(response.getMoved())).build()
        : response;
  }

  public LockInfo visible(LockInfo lock) {
    return (LockInfo) convert(lock, this::visible);
  }

  private Bytes visible(Kind kind, Bytes key) {
    return keys.visible(key);
  }

  private RegionError visible(RegionError error) {
    RegionError.Builder visible = error.toBuilder().setMessage(keys.visible(error.getMessage()));
    if (error.hasEpochMismatch()) {
      RegionError.EpochMismatch.Builder own = visible.getEpochMismatchBuilder().clearCurrent();
      error
          .getEpochMismatch()
          .getCurrentList()
          .forEach(region -> keys.visible(region).ifPresent(own::addCurrent));
    } else if (error.hasKeyOutOfRange()) {
      keys.visible(error.getKeyOutOfRange().getCurrent())
          .ifPresentOrElse(
              region -> visible.getKeyOutOfRangeBuilder().setCurrent(region),
              () -> visible
                  .setMessage("the region is not on this store")
                  .getRegionNotFoundBuilder()
                  .setRegionId(error.getKeyOutOfRange().getRegionId()));
    }
    return visible.build();
  }

  private static Message convert(Message message, Conversion conversion) {
    if (message instanceof KeyValue kv) {
      return kv.toBuilder()
          .setKey(conversion.apply(Kind.WRITTEN_KEY, Bytes.of(kv.getKey())).toByteString())
          .build();
    }
    KeyFields.Layout layout = KeyFields.of(message.getDescriptorForType());
    Message.Builder converted = message.toBuilder();
    for (KeyFields.Field field : layout.fields()) {
      FieldDescriptor name = field.descriptor();
      Kind kind = KeyFields.in(message, field.kind());
      if (name.isRepeated()) {
        converted.setField(
            name,
            ((List<?>) message.getField(name))
                .stream().map(value -> convert(value, kind, conversion)).toList());
      } else if (!name.hasPresence() || message.hasField(name)) {
        converted.setField(name, convert(message.getField(name), kind, conversion));
      }
    }
    for (OneofDescriptor oneof : layout.oneofs()) {
      FieldDescriptor name = message.getOneofFieldDescriptor(oneof);
      if (name != null && message.getField(name) instanceof Message nested) {
        converted.setField(name, convert(nested, conversion));
      }
    }
    return converted.build();
  }

  private static Object convert(Object value, Kind kind, Conversion conversion) {
    return value instanceof Message nested
        ? convert(nested, conversion)
        : conversion.apply(kind, Bytes.of((ByteString) value)).toByteString();
  }
}
