/** Keys and values as fields of JSON objects. */
@NullMarked
package io.quorate.client.json;

import org.jspecify.annotations.NullMarked;
