#include "ui/files.hpp"

#include <string>

// The build generates these constants from the page's files with ww_embed.
extern const std::string_view whitewater_ui_page_html;
extern const std::string_view whitewater_ui_page_css;
extern const std::string_view whitewater_ui_page_js;
extern const std::string_view whitewater_ui_plot_js;
extern const std::string_view whitewater_ui_icon_svg;

namespace whitewater::ui {
namespace {

// The page's Content-Security-Policy. It requires Trusted Types but allows no policy for them, so the browser refuses
// to turn any string into markup.
constexpr std::string_view security_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
    "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";
constexpr std::string_view content_type_script = "text/javascript; charset=utf-8";

api::HttpAnswer file(std::string_view content_type, std::string_view content) {
  return {.content_type = content_type,
          .body = std::string(content),
          .headers = {{"Content-Security-Policy", std::string(security_policy)},
                      {"X-Content-Type-Options", "nosniff"},
                      {"Referrer-Policy", "no-referrer"},
                      {"Cache-Control", "no-cache"}}};
}

}  // namespace

std::optional<api::HttpAnswer> file_at(std::string_view path) {
  if (path == "/ui") return file(api::content_type_html, whitewater_ui_page_html);
  if (path == "/ui/page.css") return file("text/css; charset=utf-8", whitewater_ui_page_css);
  if (path == "/ui/page.js") return file(content_type_script, whitewater_ui_page_js);
  if (path == "/ui/plot.js") return file(content_type_script, whitewater_ui_plot_js);
  if (path == "/ui/icon.svg") return file("image/svg+xml", whitewater_ui_icon_svg);
  // Redirect /ui/ to /ui, because the page's links are relative to /ui. Relative links let the page work behind a proxy
  // that adds a path prefix.
  if (path == "/ui/") return api::HttpAnswer{.status = 307, .body = {}, .headers = {{"Location", "../ui"}}};
  return std::nullopt;
}

}  // namespace whitewater::ui
