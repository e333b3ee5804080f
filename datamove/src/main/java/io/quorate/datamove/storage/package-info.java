/** Files of backups and archives, in a directory or in an S3 bucket. */
@Api
@NullMarked
package io.quorate.datamove.storage;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
