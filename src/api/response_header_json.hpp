// The header field of every response, for the writers of this layer.
#pragma once

#include <string>

#include "api/json/writer.hpp"
#include "api/response_header.hpp"

namespace whitewater::api {

// "header":{…}, always present; its zero fields are left out.
void write_header(JsonWriter& json, const ResponseHeader& header);

// A short message: its header, and what `write_rest` writes.
template <class WriteRest>
std::string encode_short(const ResponseHeader& header, WriteRest write_rest) {
  std::string out;
  JsonWriter json(out);
  json.begin_object();
  write_header(json, header);
  write_rest(json);
  json.end_object();
  return out;
}

}  // namespace whitewater::api
