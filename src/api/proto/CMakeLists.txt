# etcd's messages in protobuf: the generated code. A folder of its own, because the fuzz targets have a build of theirs.
set(proto_files api/proto/auth.proto api/proto/election.proto api/proto/health.proto
  api/proto/kv.proto api/proto/lock.proto api/proto/reflection.proto api/proto/rpc.proto)
set(proto_dir "${CMAKE_BINARY_DIR}/proto")
foreach(file ${proto_files})
  string(REPLACE ".proto" ".pb" generated "${proto_dir}/${file}")
  list(APPEND proto_inputs "${CMAKE_SOURCE_DIR}/src/${file}")
  list(APPEND proto_sources "${generated}.cc")
  list(APPEND proto_headers "${generated}.h")
endforeach()
# The generated headers include one for each import. The options are in no message, and theirs would need all of libprotobuf.
file(CONFIGURE OUTPUT "${proto_dir}/api/proto/options.pb.h" CONTENT "")
set(descriptors "${proto_dir}/descriptors")
add_custom_command(OUTPUT ${proto_sources} ${proto_headers} "${descriptors}.bin"
  COMMAND protobuf::protoc "--proto_path=${CMAKE_SOURCE_DIR}/src" "--proto_path=${WHITEWATER_PROTOBUF_IMPORTS}" "--cpp_out=${proto_dir}"
          --include_imports "--descriptor_set_out=${descriptors}.bin" ${proto_files}
  DEPENDS ${proto_inputs} options.proto VERBATIM)
ww_embed("${descriptors}.bin" whitewater_proto_descriptors "${descriptors}.cpp")
# For checks that read the sources without building them.
add_custom_target(generated_sources DEPENDS ${proto_headers})
add_library(ww_proto STATIC ${proto_sources} ${proto_headers} "${descriptors}.cpp")
target_include_directories(ww_proto SYSTEM PUBLIC "${proto_dir}")
target_link_libraries(ww_proto PUBLIC protobuf::libprotobuf-lite)
target_compile_options(ww_proto PRIVATE -w)
